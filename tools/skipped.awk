# Summarizes the skip log of make test by reason. Each line holds a reason, a tab and a test's name.
BEGIN { FS = "\t" }
!($1 in tests) { reasons[++count] = $1 }
!seen[$0]++ { tests[$1] = tests[$1] "\n    " $2 }
END {
    if (count == 0) print "Nothing was skipped for a missing prerequisite."
    for (i = 1; i <= count; i++) print "SKIPPED, " reasons[i] ":" tests[reasons[i]]
}
