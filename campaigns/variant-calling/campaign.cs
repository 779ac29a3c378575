#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;

string[] chunks = [.. Enumerable.Range(1, int.Parse(Word("--chunks") ?? "6")).Select(n => $"chunk-{n:00}")];
string engine = Word("--engine") ?? "shell";    // slurm: every chunk is a job of a cluster
string? archive = Word("--archive");            // sftp://HOST/PATH: use a host without an agent as the repository

var campaign = new Campaign("variant-calling");

// The reads are on the instrument, and the genome is in the repository.
Activity reads = campaign
    .Shell("split", $"./split.sh {chunks.Length}", script: "split.sh")
    .Writes([.. chunks.SelectMany(chunk => Mates(chunk))])
    .On("instrument");

Activity genome = campaign
    .Shell("index", "./index.sh", script: "index.sh")
    .Writes("reference");
if (archive is null)
{
    genome.On("repository");
}
else
{
    genome.Reads($"{archive}/examples").Env("BOWTIE2_EXAMPLES", "examples");
}

// Scatter: align each chunk separately, on any free agent.
Activity[] aligned = [.. chunks.Select(chunk => campaign
    .Shell($"align {chunk}", $"./align.sh {chunk}", script: "align.sh")
    .Reads([genome.Output, .. Mates(chunk).Select(file => reads.Output[file])])
    .Writes($"{chunk}.bam")
    .By(engine)
    .Retry(2))];

// Gather: merge in chunk order, whichever finished first.
Activity merged = campaign
    .Shell("merge", $"./merge.sh {string.Join(' ', chunks.Select(chunk => $"{chunk}.bam"))}", script: "merge.sh")
    .Reads([.. aligned.Select(a => a.Output)])
    .Writes("lambda.bam")
    .On("hpc");

Activity variants = campaign
    .Shell("call", "./call.sh", script: "call.sh")
    .Reads(genome.Output, merged.Output)
    .Writes("lambda.vcf")
    .On("hpc");

campaign.Transfer(
    "publish", from: variants.Output, to: archive is null ? "repository://published" : $"{archive}/published");

CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;

static string[] Mates(string chunk) => [$"{chunk}_1.fq", $"{chunk}_2.fq"];

string? Word(string name) =>
    Array.IndexOf(args, name) is >= 0 and int at && at + 1 < args.Length ? args[at + 1] : null;
