using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>With <c>--as-pegasus</c>, jobs find the files, folders and variables that they have in Pegasus.</summary>
public sealed class PegasusMeaningTests : IAsyncLifetime
{
    private const string Head = """
        pegasus: 5.0.4
        name: meaning
        transformationCatalog: {transformations: [{name: sh, sites: [{name: condorpool, pfn: /bin/sh}]}]}

        """;

    // The second job deletes its input, and the third changes its own.
    private const string Jobs = """
        jobs:
        - id: make
          name: sh
          arguments: [-ec, 'mkdir "my res"; gzip -c in >"my res/a.gz"; echo $TOOL $PEGASUS_SITE; echo 1 >unlisted']
          stdout: said
          profiles: {pegasus: {exitcode.successmsg: v2}}
          uses:
          - {lfn: in, type: input}
          - {lfn: my res/a.gz, type: output, stageOut: false}
          - {lfn: never, type: output, optional: true}
        - id: unzip
          name: sh
          arguments: [-ec, 'test ! -e never; gunzip "my res/a.gz"']
          uses: [{lfn: my res/a.gz, type: input}, {lfn: never, type: input, optional: true},
                 {lfn: my res/a, type: output}]
        - id: append
          name: sh
          arguments: [-ec, 'cat said $(ls unlisted) >>"my res/a"']
          uses: [{lfn: my res/a, type: inout}, {lfn: said, type: input}]
        """;

    private readonly Dictionary<string, string?> _variables =
        new() { ["SWARM_PLUGINS"] = "shell,noop,pegasus,expand" };

    private TestHome Home { get; } = new();

    public ValueTask InitializeAsync()
    {
        Home.File("in", "data\n");
        Home.File("rc.txt", "in in site=local");
        Home.File("setup.sh", "set -eu; echo loading; cd /; export TOOL=v2");
        _variables["HOME"] = Home.Folder;
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Jobs_share_unlisted_files_only_with_sharedfs()
    {
        (await RunAsync(Jobs, "")).AssertSuccess();
        Assert.Equal("data\nv2 condorpool\n", Result("my res/a"));

        (await RunAsync(Jobs, "pegasus.data.configuration = sharedfs")).AssertSuccess();
        Assert.Equal("data\nv2 condorpool\n1\n", Result("my res/a"));
        Assert.Empty(Directory.GetFileSystemEntries(Home.File("scratch")));
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Clustered_jobs_are_one_batch_job_with_the_same_results()
    {
        const string Slurm = "condor.grid_resource = batch slurm\npegasus.label = all\npegasus.nodes = 2\n";
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 2);
        _variables["SLURM_CONF"] = cluster.Configuration;
        _variables["SWARM_PLUGINS"] += ",slurm";
        Home.File("setup.sh", $"export TOOL=v2; echo $SLURM_JOB_ID $SLURM_JOB_NUM_NODES >>{Home.File("jobs")}");

        (await RunAsync(Jobs, Slurm)).AssertSuccess();
        Assert.Equal("data\nv2 condorpool\n", Result("my res/a"));
        Assert.Equal(["1 2", "1 2", "1 2"], File.ReadAllLines(Home.File("jobs")));

        (await RunAsync(Jobs, Slurm + "pegasus.data.configuration = sharedfs")).AssertSuccess();
        Assert.Equal("data\nv2 condorpool\n1\n", Result("my res/a"));

        CommandResult failed = await RunAsync(Jobs.Replace("gunzip", "true", StringComparison.Ordinal), Slurm);
        Assert.Equal(1, failed.ExitCode);
        Assert.Contains("the job sh_unzip did not create ./my res/a", failed.Output);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_generated_sub_workflow_has_the_script_and_the_files_of_its_sibling()
    {
        Home.File("first.yml", Head + Jobs);
        Directory.CreateDirectory(Home.File("inputs"));
        Home.File("inputs/raw", "raw ");
        string second = Home.File("template", Head + """
            jobs:
            - {id: b, name: sh, arguments: [-c, 'cat raw -; echo $TOOL'], stdin: said, stdout: b,
               uses: [{lfn: raw, type: input}]}
            - {id: skipped, name: sh, arguments: [-c, 'exit 1'], stdout: in}
            """);

        (await RunAsync(
            $$"""
            jobs:
            - {id: one, type: pegasusWorkflow, file: first.yml}
            - {id: write, name: sh, arguments: [-c, 'cat {{second}}'], stdout: second.yml}
            - {id: two, type: pegasusWorkflow, file: second.yml, arguments: [--input-dir, inputs],
               uses: [{lfn: in, type: output}]}
            - {id: last, name: sh, arguments: [-c, cat], stdin: in, stdout: copy}
            jobDependencies: [{id: one, children: [two]}]
            """,
            "pegasus.data.configuration = sharedfs")).AssertSuccess();

        Assert.Equal("raw v2 condorpool\nv2\n", Result("b"));
        Assert.Equal("data\n", Result("copy"));
    }

    [RequiresTool("nats-server", "condor_master", "condor_submit")]
    [Trait("User", "Root")]
    [Trait("Tier", "Full")]
    public async Task The_jobs_of_a_pool_go_to_HTCondor_with_their_project()
    {
        await using HTCondorPool pool = await HTCondorPool.StartAsync();
        _variables["CONDOR_CONFIG"] = pool.Configuration;
        _variables["PATH"] = pool.SearchPath;
        _variables["SWARM_PLUGINS"] += ",htcondor";

        (await RunAsync(Jobs, "pegasus.label = all\npegasus.project = lab")).AssertSuccess();

        Assert.Equal("data\nv2 condorpool\n", Result("my res/a"));
        Assert.Equal("lab", (await pool.RunAsync("condor_q", "-af", "ProjectName")).Trim());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_sharedfs_job_does_not_find_the_outputs_of_its_failed_attempt()
    {
        const string Job = """
            jobs:
            - {id: a, name: sh, arguments: [-c, 'echo 1 >>res; ! mkdir tried'], uses: [{lfn: res, type: output}]}
            """;

        (await RunAsync(Job, "pegasus.data.configuration = sharedfs\ndagman.retry = 1")).AssertSuccess();

        Assert.Equal("1\n", Result("res"));
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task A_batch_job_continues_from_the_checkpoint_of_its_failed_attempt()
    {
        const string Job = """
            jobs:
            - {id: a, name: sh, arguments: [-c, 'echo leg >>in; test $(wc -l <in) = 3'],
               uses: [{lfn: in, type: checkpoint}]}
            """;
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        _variables["SLURM_CONF"] = cluster.Configuration;
        _variables["SWARM_PLUGINS"] += ",slurm";

        (await RunAsync(Job, "condor.grid_resource = batch slurm\ndagman.retry = 1")).AssertSuccess();

        Assert.Equal("data\nleg\nleg\n", Result("in"));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_mail_hook_gives_sendmail_the_event()
    {
        const string Workflow = """
            hooks:
              shell:
              - {_on: end, cmd: "${PEGASUS_SHARE_DIR}/notification/email -t ada --to=bo -fme --report pegasus-analyzer"}
            jobs: [{id: a, name: sh, arguments: [-c, 'exit 1']}]
            """;
        await using ChildProgram setup =
            ChildProgram.Start([.. SwarmBinary.Command, "pegasus", "setup", "p"], [.. Home.Variables], Home.Folder);
        (await setup.WaitAsync(TimeSpan.FromMinutes(1))).AssertSuccess();
        File.SetUnixFileMode(
            Home.File("p/bin/sendmail", $"#!/bin/sh\ncat >>{Home.File("mail")}\n"),
            UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _variables["PEGASUS_HOME"] = Home.File("p");
        _variables["PATH"] = $"{Home.File("p/bin")}:{Environment.GetEnvironmentVariable("PATH")}";

        Assert.Equal(1, (await RunAsync(Workflow, "")).ExitCode);

        Assert.Matches(
            @"^From: me\nTo: ada, bo\nSubject: Workflow meaning: error\n\nCampaign: (\S+)\nEvent: error\nJob: sh_a\n"
            + @".*swarm campaign analyze \1\n$",
            File.ReadAllText(Home.File("mail")));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_refusal_of_a_batch_site_names_the_property_that_runs_it_on_agents()
    {
        const string Grid = "condor.grid_resource = batch condor";
        const string Remedy = "swarm.plugin.condorpool = shell";

        CommandResult refused = await RunAsync(Jobs, Grid);
        Assert.Contains($"add '{Remedy}' to ~/.pegasusrc", refused.Error);

        Home.File(".pegasusrc", Remedy);
        (await RunAsync(Jobs, Grid)).AssertSuccess();
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_jobs_of_a_label_share_a_folder_with_the_inputs_of_all()
    {
        const string Partners = """
            jobs:
            - {id: a, name: sh, arguments: [-ec, 'cat in; echo spoiled >in; mkdir made'], stdout: a}
            - {id: b, name: sh, arguments: [-ec, 'cat a >>in'], uses: [{lfn: in, type: inout}]}
            - {id: c, name: sh, arguments: [-ec, 'echo c >made/c; mkdir own; echo d >own/c'],
               uses: [{lfn: made/c, type: output}, {lfn: own/c, type: output}]}
            jobDependencies: [{id: a, children: [b, c]}]
            """;

        (await RunAsync(Jobs, "pegasus.label = all", "--cluster", "label")).AssertSuccess();
        Assert.Equal("data\nv2 condorpool\n1\n", Result("my res/a"));

        (await RunAsync(Partners, "", "--cluster", "whole")).AssertSuccess();
        Assert.Equal(("data\ndata\n", "c\n", "d\n"), (Result("in"), Result("made/c"), Result("own/c")));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_job_that_has_run_out_of_retries_at_a_checkpoint_is_told_how_to_continue()
    {
        const string Job = """
            jobs: [{id: a, name: sh, arguments: [-c, 'echo >>s; exit 85'], uses: [{lfn: s, type: checkpoint}]}]
            """;

        Assert.Equal(1, (await RunAsync(Job, "")).ExitCode);

        Assert.Matches(@"raise\s+dagman.retry", (await Home.RunAsync("campaign", "analyze", "last", "--local")).Output);
    }

    private string Result(string name) => File.ReadAllText(Home.File("out/" + name));

    private async Task<CommandResult> RunAsync(string jobs, string properties, params string[] flags)
    {
        Home.File("flow.dax", Head + jobs);
        Home.File("pegasus.properties", $"dagman.retry = 0\npegasus.pegasus_lite_env_source = setup.sh\n{properties}");
        await using ChildProgram run = ChildProgram.Start(
            [
                .. SwarmBinary.Command, "campaign", "run", "flow.dax", "--as-pegasus", "--local", "--results", "out",
                .. flags,
            ],
            [.. Home.Variables, .. _variables],
            Home.Folder);
        return await run.WaitAsync(TimeSpan.FromMinutes(4));
    }
}
