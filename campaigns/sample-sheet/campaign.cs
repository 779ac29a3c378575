#!/usr/bin/env -S swarm campaign run
// Run it:  swarm campaign run campaign.cs --local --results out
// Add a row to samples.csv and add --resume: only the new sample and the table run.
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("sample-sheet");

// The paths in the sheet start at its folder. Metadata is for 'swarm data ls --where tissue=liver' and provenance.
var measured = c.ReadSheet("samples.csv").Select(row => c.Step("gc", row["sample"]).Bash($$"""
    gc=$(awk '!/^>/ { all += length; gc += gsub(/[GC]/, "") } END { print 100 * gc / all }' {{row.File("reads")}})
    printf '%s\t%s\t%s\n' {{row["sample"]}} {{row["tissue"]}} "$gc" > {{Out("gc.tsv")}}
    """).Metadata("tissue", row["tissue"])).ToList();

c.Step("table").Bash($"cat {measured} > {Result("gc-content.tsv")}");

CampaignRun run = await c.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
