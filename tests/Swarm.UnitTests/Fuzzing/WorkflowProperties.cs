using System.Text.RegularExpressions;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk.Formats;
using Swarm.UnitTests.Formats.Pegasus;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>The importers of Pegasus workflows and WfFormat instances.</summary>
public sealed class WorkflowProperties
{
    private const string Pegasus = """
        pegasus: 5.0.4
        name: test
        metadata: {by: ann}
        hooks: {shell: [{_on: error, cmd: "mail -s 'a b'"}]}
        profiles: {env: {A: b}, dagman: {retry: 2, category: big, big.maxjobs: 3}}
        siteCatalog:
          sites: [{name: local, directories: [{type: localStorage, path: out}], profiles: {env: {C: d}}}]
        replicaCatalog:
          replicas:
          - {lfn: table, pfns: [{site: local, pfn: 'https://one.example/t'}, {pfn: 'https://two.example/t'}]}
          - {lfn: 'r(.*)', regex: true, pfns: [{pfn: 'https://one.example/[1]'}]}
        transformationCatalog:
          containers: [{name: box, type: singularity, image: 'https://one.example/box.sif'}]
          transformations:
          - {name: own, namespace: n, version: '1.0', requires: [tool],
             sites: [{name: local, type: stageable, pfn: own.sh}]}
          - {name: boxed, sites: [{name: local, type: stageable, pfn: own.sh, container: box}]}
        jobs:
        - id: a
          type: job
          name: own
          namespace: n
          version: '1.0'
          arguments: [-n, 1, "a b"]
          stdout: made.yml
          stderr: x
          uses: [{lfn: table, type: input}, {lfn: reads, type: input, optional: true}, {lfn: c, type: checkpoint}]
          profiles: {pegasus: {cores: 2, memory: 1 GB, gpus: 1, runtime: 60, maxwalltime: 5}, condor: {priority: 3}}
        - {id: b, name: boxed, uses: [{lfn: x, type: inout, stageOut: false, size: 10, metadata: {k: v}}]}
        - {id: s, type: pegasusWorkflow, file: made.yml, uses: [{lfn: y, type: output}], arguments: [--sites, local]}
        - {id: t, type: pegasusWorkflow, file: inner.yml, hooks: {shell: [{_on: all, cmd: x}]}}
        jobDependencies: [{id: a, children: [b, t]}]
        """;

    private const string Properties = """
        pegasus.catalog.transformation.file = transformations.yml
        dagman.retry : 3
        env.A = one \
          two
        pegasus.cores 2
        """;

    private const string Instance = """
        {"name": "w", "schemaVersion": "1.5", "createdAt": "2026-01-01T00:00:00Z", "workflow": {
          "specification": {
            "tasks": [
              {"name": "a", "id": "a", "parents": [], "children": ["b"], "inputFiles": ["in"], "outputFiles": ["f"]},
              {"name": "b", "id": "b", "parents": ["a"], "children": [], "inputFiles": ["f"], "outputFiles": []}],
            "files": [{"id": "in", "sizeInBytes": 1}, {"id": "f", "sizeInBytes": 20}]},
          "execution": {"makespanInSeconds": 3, "executedAt": "2026-01-01T00:00:00Z",
            "tasks": [{"id": "a", "runtimeInSeconds": 1.5, "coreCount": 2, "memoryInBytes": 9, "priority": 1,
              "machines": ["m"], "command": {"program": "p", "arguments": ["x"]}}],
            "machines": [{"nodeName": "m", "memoryInBytes": 8, "cpu": {"coreCount": 4, "speedInMHz": 2000}}]}}}
        """;

    [Fact]
    public Task JobGraph_orders_every_job_after_those_that_it_needs_or_reports_a_cycle() =>
        Fuzz.CheckAsync("JobGraph", 2000, Workflows(), workflow =>
        {
            Diagnostics diagnostics = new();
            JobGraph graph = new(workflow, diagnostics);
            int[] all = [.. Enumerable.Range(0, workflow.Jobs.Count)];
            Assert.Equal(all, graph.Order.Order());
            Assert.True(diagnostics.HasErrors || !graph.HasCycle);
            if (!workflow.Jobs.SelectMany(job => job.Uses).Any(use => use.Link == LinkType.InOut))
            {
                Assert.Equal(all.Any(job => Reaches(job, job, [])), graph.HasCycle);
            }

            foreach (int job in diagnostics.HasErrors ? [] : all)
            {
                Assert.Subset(graph.Order.TakeWhile(other => other != job).ToHashSet(), ParentsOf(job).ToHashSet());
            }

            return !diagnostics.HasErrors;

            IEnumerable<int> ParentsOf(int job) => workflow.Jobs[job].Uses.Where(use => use.IsRead)
                .Select(use => graph.WriterFor(job, use.Lfn)).OfType<int>().Concat(graph.ExplicitParents(job));

            bool Reaches(int from, int goal, HashSet<int> seen) =>
                ParentsOf(from).Any(parent => parent == goal || (seen.Add(parent) && Reaches(parent, goal, seen)));
        });

    [Fact]
    public async Task A_Pegasus_workflow_is_imported_or_refused()
    {
        using WorkflowFolder folder = new();
        folder.Write("own.sh", "#!/bin/sh");
        folder.WriteWorkflow("jobs: [{id: i, name: tool, stdout: z}]", "inner.yml");
        folder.Variables["A"] = "a";
        folder.ImportFile(folder.Write("workflow.yml", Pegasus));

        // The importer hashes the files that a workflow names, so they must be in the folder.
        Gen<string> Mutated(string sample) =>
            Mutations.OfText(sample).Where(text => !Regex.IsMatch(text, @"[^\w:/]/|(?<!https):/|\.\.|~"));
        Gen<(string Workflow, string Properties)> inputs = Gen.Frequency(
            (5, Mutated(Pegasus).Select(text => (text, ""))), (1, Mutated(Properties).Select(text => (Pegasus, text))));
        await Fuzz.CheckAsync("Pegasus", 100, inputs, input => Fuzz.Accepts<CampaignInvalidException>(() =>
        {
            File.Delete(folder.PathOf("pegasus.properties"));
            File.Delete(folder.PathOf("workflow.yml"));
            folder.Write("pegasus.properties", input.Properties);
            folder.ImportFile(folder.Write("workflow.yml", input.Workflow));
        }));
    }

    [Fact]
    public Task A_WfFormat_instance_is_imported_or_refused() =>
        Fuzz.CheckAsync("WfFormat", 500, Mutations.OfFile(Instance), bytes =>
            Fuzz.AcceptsAsync<CampaignInvalidException>(
                async () => await new WfFormatImporter().Import(bytes, "/w.json").Campaign.FreezeAsync(default)));

    private static Gen<Workflow> Workflows()
    {
        Gen<FileUse> uses =
            from lfn in Gen.Choose(0, 7)
            from link in Gen.Elements(Enum.GetValues<LinkType>().Append(LinkType.Input))
            select new FileUse($"f{lfn}", link, 1);
        Position at = new("a.yml", 1);
        return from count in Gen.Choose(0, 7)
               from files in Gen.Choose(0, 2).SelectMany(n => uses.ArrayOf(n), (_, some) => some).ArrayOf(count)
               from edges in Gen.Choose(0, 3).SelectMany(n => Gen.Choose(0, count).Two().ArrayOf(n), (_, some) => some)
               select new Workflow(
                   string.Join("; ", files.Select(one => string.Join(' ', one.Select(use => $"{use.Link} {use.Lfn}")))),
                   at,
                   [.. files.Select((one, i) => new Job($"j{i}", at) { Uses = [.. one.DistinctBy(use => use.Lfn)] })],
                   [.. edges.Select(edge => ($"j{edge.Item1}", $"j{edge.Item2}", 1))],
                   new Catalog(),
                   Annotations.None);
    }
}
