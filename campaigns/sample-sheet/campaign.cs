#!/usr/bin/env -S swarm campaign run
// Run it:  swarm campaign run campaign.cs --local --results out
// Add a row to samples.csv and add --resume: only the new sample and the table run.
using Swarm.Sdk;

var campaign = new Campaign("sample-sheet");

// The files that the sheet names are next to it, and are bundled with the campaign.
Activity[] measured = [.. campaign.ReadSheet("samples.csv").Select(row => campaign
    .Bash($"gc-{row["sample"]}", $$"""
        printf '%s\t%s\t' {{row.Quoted("sample")}} {{row.Quoted("tissue")}}
        awk '!/^>/ { all += length; gc += gsub(/[GC]/, "") } END { print 100 * gc / all }' reads.fa
        """)
    .Reads(new Input(row["reads"]).As("reads.fa"))
    .Metadata("tissue", row["tissue"])    // for 'swarm data ls --where tissue=liver' and provenance exports
    .Stdout("gc.tsv"))];

campaign.Bash("table", "cat */gc.tsv")
    .Reads([.. measured.Select(activity => activity.Output.As(activity.Name))])
    .Stdout("gc-content.tsv");

CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
