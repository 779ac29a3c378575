#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("variant-calling");
var chunks = c.Parameter("chunks", "The number of parts of the reads", 6);
var engine = c.Parameter("engine", "slurm aligns each chunk as a job of a cluster", "shell");
var archive = c.Parameter<string?>("archive", "sftp://HOST/PATH, a repository without an agent", null);

// The reads are on the instrument, and the genome is in the repository.
var reads = c.Step("split").Run("./split.sh", chunks, Out("reads")).On("instrument").Output["reads"];
var genome = archive is null
    ? c.Step("index").Run("./index.sh", Out("reference")).On("repository")
    : c.Step("index").Run("./index.sh", Out("reference"), new Input($"{archive}/examples"));

// Scatter: align each chunk separately, on any free agent. They are one sample, so they share a read group.
var aligned = Enumerable.Range(1, chunks).Select(n => $"chunk-{n:00}").Select(chunk => c.Step("align", chunk).Bash($"""
    bowtie2 -x {genome}/lambda_virus -1 {reads[$"{chunk}_1.fq"]} -2 {reads[$"{chunk}_2.fq"]} \
        --rg-id lambda --rg SM:lambda | samtools sort --no-PG -o {Out("chunk.bam")} -
    """).By(engine).Retry(2)).ToList();

// Gather: merge in chunk order, whichever finished first.
var merged = c.Step("merge").Run("samtools", "merge", "--no-PG", "-c", "-p", Out("lambda.bam"), aligned).On("hpc");

// The header of the result has the genome's path, so that gets the same name as in by-hand.sh.
var variants = c.Step("call").Bash($"""
    bcftools mpileup --no-version -f {genome.Output["reference"].As("reference")}/lambda_virus.fa {merged} |
        bcftools call --no-version --ploidy 1 -mv -o {Out("lambda.vcf")} -
    """).On("hpc");

c.Transfer("publish", from: variants.Output, to: archive is null ? "repository://published" : $"{archive}/published");

CampaignRun run = await c.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
