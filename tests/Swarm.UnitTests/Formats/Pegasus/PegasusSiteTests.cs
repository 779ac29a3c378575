using Swarm.Agent.Execution.Isolation;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Where and how the jobs of a site run.</summary>
public sealed class PegasusSiteTests : IDisposable
{
    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_chosen_site_is_named_and_another_can_be_asked_for()
    {
        const string Workflow = """
            transformationCatalog: {transformations: [{name: t, sites: [{name: old, pfn: /1}, {name: new, pfn: /2}]}]}
            jobs: [{id: a, name: t}]
            """;
        _folder.Options = new() { IsStrict = true };
        _folder.Import(Workflow);
        _folder.AssertWarnings("workflow.yml:4: the site 'old' was chosen, and not 'new'");
        Assert.Equal(["Site 'old': 1 job, run by agents."], _folder.Importer.Decisions);

        _folder.Options = new() { ExecutionSites = ["new"], Definitions = [new("swarm.site.new", "tag:hpc")] };
        ActivitySpec job = _folder.Import(Workflow).Activities[0];
        Assert.Equal(("/2", "hpc"), (job.Arguments[0], job.Placement.Tag));
        _folder.AssertWarnings();

        _folder.Options = new() { ExecutionSites = ["neww"] };
        _folder.AssertErrors(Workflow, "--sites: no catalog has the site 'neww'; did you mean 'new'?");
    }

    [Theory]
    [InlineData("image", "cluster", "", "slurm queue=long")]
    [InlineData("local", "cluster", "", "slurm queue=long")]
    [InlineData("image", "", "execution.site: cluster", "slurm queue=long")]
    [InlineData("image", "", "", "slurm queue=long")]
    [InlineData("image", "local", "", "shell")]
    [InlineData("other", "", "", "shell")]
    public void A_container_brings_its_program_to_the_chosen_site(
        string listed, string chosen, string selector, string expected)
    {
        _folder.Options = new() { FollowsPlanner = true, ExecutionSites = chosen == "" ? [] : [chosen] };
        _folder.Write("sites.yml", $$"""
            sites:
            - {name: cluster, profiles: {condor: {grid_resource: batch slurm}, pegasus: {queue: long} } }
            - {name: {{(listed == "other" ? listed : "local")}} }
            """);

        ActivitySpec job = _folder.Import($$"""
            transformationCatalog:
              transformations: [{name: t, sites: [{name: {{listed}}, pfn: /t, type: installed, container: box}]}]
              containers: [{name: box, image: 'docker:///box'}]
            jobs: [{id: a, name: t, profiles: {selector: { {{selector}} } } }]
            """).Activities[0];

        Assert.True(EnvironmentOptions.HasContainer(job));
        Assert.Equal(
            expected, Describe(job with { Options = job.Options.Where(one => one.Key == "queue").ToDictionary() }));
        _folder.AssertWarnings();
    }

    [Theory]
    [InlineData("condorpool", "/bin/tool")]
    [InlineData("local", "/own")]
    public void A_program_comes_from_the_catalog_that_has_it_for_the_chosen_site(string site, string path)
    {
        _folder.Options = new() { ExecutionSites = [site] };

        CampaignGraph graph = _folder.Import("""
            transformationCatalog: {transformations: [{name: tool, sites: [{name: local, pfn: /own}]}]}
            jobs: [{id: a, name: tool}]
            """);

        Assert.Equal([path], graph.Activities[0].Arguments);
        _folder.AssertWarnings();
    }

    [Theory]
    [InlineData("")]
    [InlineData(", version: '1.0'")]
    public void An_entry_without_sites_hides_no_other(string version)
    {
        CampaignGraph graph = _folder.Import($$"""
            transformationCatalog: {transformations: [{name: tool{{version}}, sites: []}]}
            jobs: [{id: a, name: tool{{version}} }]
            """);

        Assert.Equal(["/bin/tool"], graph.Activities[0].Arguments);
    }

    [Theory]
    [InlineData("sge", 350)]
    [InlineData("slurm", 350 * 56)]
    public void Memory_counts_for_each_core_only_in_a_known_batch_system(string system, long gibibytes)
    {
        _folder.Options = new() { FollowsPlanner = true };
        _folder.Write("pegasus.properties", $"condor.grid_resource = batch {system}\nswarm.plugin.condorpool = shell");

        CampaignGraph graph =
            _folder.Import("jobs: [{id: a, name: tool, profiles: {pegasus: {cores: 56, memory: 350 GB}}}]");

        Assert.Equal(new Resources(56_000, gibibytes << 30), graph.Activities[0].Resources);
        _folder.AssertWarnings(system == "sge" ? ["pegasus.properties:1: agents run the jobs of 'condorpool'"] : []);
    }

    [Fact]
    public void A_job_has_the_variables_of_Pegasus()
    {
        _folder.Options = new() { FollowsPlanner = true, Uuid = "u" };

        ActivitySpec job = _folder.Import("""
            jobs: [{id: a, name: tool, profiles: {pegasus: {cores: 2, maxwalltime: 3, queue: long, project: lab}}}]
            """).Activities[0];

        Assert.Equal(
            "CORES=2 DAG_JOB_ID=tool_a PROJECT=lab QUEUE=long RUNTIME=180 SCRATCH_DIR=. SITE=condorpool WF_LABEL=test "
            + "WF_UUID=u",
            string.Join(
                ' ',
                job.Environment.Select(one => $"{one.Key["PEGASUS_".Length..]}={one.Value}")
                    .Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void A_pinned_program_is_at_the_pinned_site()
    {
        _folder.Write("sites.yml", "sites: [{name: edge, profiles: {env: {AT: edge}}}]");

        ActivitySpec job = _folder
            .Import("jobs: [{id: a, name: tool, profiles: {selector: {execution.site: edge, pfn: /own}}}]")
            .Activities[0];

        Assert.Equal(("/own", "edge"), (job.Arguments[0], job.Environment["AT"]));
    }

    [Theory]
    [InlineData("profiles: {pegasus: {style: glite}, condor: {grid_resource: batch slurm}}")]
    [InlineData("profiles: {pegasus: {style: ssh}}, grids: [{type: batch, scheduler: slurm, jobtype: compute}]")]
    public void A_slurm_site_gets_batch_jobs_with_a_task_and_memory_for_each_core(string site)
    {
        _folder.Options = new() { FollowsPlanner = true };
        _folder.Write("sites.yml", $"sites: [{{name: condorpool, {site}}}]");

        ActivitySpec job = _folder.Import("""
            jobs:
            - id: a
              name: tool
              profiles:
                pegasus: {queue: long, project: lab, nodes: 2, cores: 8, memory: 10, runtime: 61, glite.arguments: -C x}
            """).Activities[0];

        Assert.Equal("slurm account=lab flags=-C x nodes=2 queue=long tasks-per-node=4", Describe(job));
        Assert.Equal((new Resources(8000, 80 << 20), TimeSpan.FromMinutes(2)), (job.Resources, job.TimeLimit));
        _folder.AssertWarnings();
    }

    [Fact]
    public void A_pool_gets_batch_jobs_if_this_machine_has_htcondor_and_no_property_objects()
    {
        const string Jobs = "jobs: [{id: a, name: tool, profiles: {pegasus: {project: lab}}}]";
        _folder.Options = new() { FollowsPlanner = true };
        Assert.Equal("shell", Describe(_folder.Import(Jobs).Activities[0]));

        _folder.Variables["PATH"] = Path.GetDirectoryName(_folder.Write("bin/condor_submit", ""))!;
        Assert.Equal("htcondor flags=MY.ProjectName=\"lab\"", Describe(_folder.Import(Jobs).Activities[0]));

        _folder.Write("pegasus.properties", "swarm.plugin.condorpool = shell");
        Assert.Equal("shell", Describe(_folder.Import(Jobs).Activities[0]));
        _folder.AssertWarnings();

        _folder.Write("pegasus.properties", "swarm.plugin.condorpol = shell");
        _folder.Import(Jobs);
        _folder.AssertWarnings(
            "pegasus.properties:1: no catalog has the site of 'swarm.plugin.condorpol'; did you mean 'condorpool'?");

        _folder.Write("pegasus.properties", "condor.grid_resource = batch sge");
        _folder.AssertErrors(Jobs, "pegasus.properties:1: the batch system of the site 'condorpool' is 'sge'");
    }

    [Theory]
    [InlineData("/data/:/in:ro", "/data", true)]
    [InlineData("/data:/in:ro,z", "/data:rw", true)]
    [InlineData("/data:/in", "*", true)]
    [InlineData("/data:/in", "/data", false)]
    [InlineData("/data/link:/in:ro", "/data:rw", false)]
    [InlineData("/data:/in,/etc:ro", "/data", false)]
    public void A_container_mounts_what_its_agent_allows(string mount, string allowed, bool isMounted)
    {
        _folder.Options = new() { FollowsPlanner = true };

        ActivitySpec job = _folder.Import($$"""
            transformationCatalog:
              transformations: [{name: t, sites: [{name: local, pfn: /t, container: box}]}]
              containers: [{name: box, image: 'docker:///box', mounts: ['{{mount}}']}]
            jobs: [{id: a, name: t}]
            """).Activities[0];

        Assert.Single(HostMounts.Of(job));
        Assert.Equal(isMounted, HostMounts.GetRefusalReason(job, new() { ContainerMounts = [allowed] }) is null);
    }

    [Theory]
    [InlineData("", "clusters.size: 4", "4 2 4 2")]
    [InlineData("", "clusters.size: 4, clusters.num: 2", "3 3 3 3")]
    [InlineData("", "clusters.maxruntime: 300", "5 1 5 1")]
    [InlineData("", "label: x", "12")]
    [InlineData("horizontal", "label: x, clusters.size: 6, maxwalltime: 9", "9 9")]
    [InlineData("whole", "", "12")]
    [InlineData("", "clusters.size: 6, maxwalltime: 9", "9 9 9 9 9 9 9 9 9 9 9 9")]
    public void Clustering_profiles_merge_batch_jobs(string technique, string profiles, string minutes)
    {
        _folder.Options = new() { FollowsPlanner = true, Clustering = technique == "" ? [] : [technique] };
        _folder.Write("pegasus.properties", "condor.grid_resource = batch slurm\npegasus.runtime = 60");
        IEnumerable<string> jobs = Enumerable.Range(0, 12)
            .Select(i => $"- {{id: j{i}, name: tool, {(i < 6 ? "stdout" : "stdin")}: f{i % 6}}}");

        CampaignGraph graph =
            _folder.Import($"profiles: {{pegasus: {{{profiles}}}}}\njobs:\n{string.Join('\n', jobs)}");

        IEnumerable<ActivitySpec> submitted = graph.Activities.Where(one => one.Plugin == "slurm");
        Assert.Equal(minutes, string.Join(' ', submitted.Select(one => one.TimeLimit!.Value.TotalMinutes)));
    }

    [Theory]
    [InlineData("label", "", true)]
    [InlineData("label", "stdin: a", false)]
    [InlineData("horizontal", "", false)]
    [InlineData("", "", false)]
    public void Agents_run_a_label_as_one_job_on_request_unless_it_has_a_cycle(
        string technique, string between, bool isMerged)
    {
        _folder.Options = new() { FollowsPlanner = true, Clustering = technique == "" ? [] : [technique] };

        CampaignGraph graph = _folder.Import($$"""
            jobs:
            - {id: a, name: tool, stdout: a, profiles: {pegasus: {label: x, memory: 5, clusters.size: 2} } }
            - {id: b, name: tool, stdout: b, {{between}} }
            - {id: c, name: tool, stdin: b, profiles: {pegasus: {label: x, cores: 2} } }
            """);

        Assert.Equal(
            isMerged ? [new Resources(2000, 5 << 20)] : [],
            graph.Activities.Where(one => one.Name == "merge_tool_a").Select(one => one.Resources));
        _folder.AssertWarnings(between == "" ? [] : ["workflow.yml:6: a cluster is split at this job"]);
    }

    private static string Describe(ActivitySpec job) =>
        string.Join(' ', job.Options.Select(one => $"{one.Key}={one.Value}").Order().Prepend(job.Plugin));
}
