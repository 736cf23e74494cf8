<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="simrun" tests="6" failures="0" errors="6" time="2.750">
  <testsuite name="expiry" tests="2" failures="0" errors="2" time="0.500">
    <testcase name="watchdog" classname="expiry" time="0.250">
      <error message="too little evidence: not all seeds ran" type="unknown">too little evidence: not all seeds ran&#xA;</error>
      <system-out>guarantee unknown; as expected: not judged&#xA;unknown&#xA;runs 40, sections 1200, aborted 0, rejected writes 0, commands 4000&#xA;only 40 of 100 runs were done&#xA;</system-out>
    </testcase>
    <testcase name="capped" classname="expiry" time="0.250">
      <error message="too little evidence: not all seeds ran" type="unknown">too little evidence: not all seeds ran&#xA;</error>
      <system-out>guarantee unknown; as expected: not judged&#xA;unknown&#xA;runs 0, sections 1200, aborted 0, rejected writes 0, commands 4000&#xA;only 0 of 100 runs were done&#xA;</system-out>
    </testcase>
  </testsuite>
  <testsuite name="gc-pause" tests="2" failures="0" errors="2" time="0.000">
    <testcase name="watchdog" classname="gc-pause" time="0.000">
      <error message="not run: the run ended before any of 100 planned runs" type="not-run">not run: the run ended before any of 100 planned runs&#xA;</error>
    </testcase>
    <testcase name="capped" classname="gc-pause" time="0.000">
      <error message="not run: the run ended before any of 100 planned runs" type="not-run">not run: the run ended before any of 100 planned runs&#xA;</error>
    </testcase>
  </testsuite>
  <testsuite name="standby" tests="2" failures="0" errors="2" time="0.000">
    <testcase name="watchdog" classname="standby" time="0.000">
      <error message="not run: the run ended before any of 100 planned runs" type="not-run">not run: the run ended before any of 100 planned runs&#xA;</error>
    </testcase>
    <testcase name="capped" classname="standby" time="0.000">
      <error message="not run: the run ended before any of 100 planned runs" type="not-run">not run: the run ended before any of 100 planned runs&#xA;</error>
    </testcase>
  </testsuite>
</testsuites>
