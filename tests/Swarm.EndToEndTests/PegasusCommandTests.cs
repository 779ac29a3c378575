using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Scripts and a notebook for Pegasus run unchanged with the commands of <c>swarm pegasus setup</c>.</summary>
public sealed class PegasusCommandTests : IAsyncLifetime
{
    private const string Python = RequiresToolAttribute.PegasusPython;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);
    private static readonly string s_sources = Path.Combine(SwarmBinary.Repository, "tests", "Swarm.EndToEndTests");

    // Probing for the tools of the other plugins is most of the CPU time of an agent's start.
    private readonly Dictionary<string, string?> _variables = new() { ["SWARM_PLUGINS"] = "shell,noop" };

    private TestHome Home { get; } = new();

    public async ValueTask InitializeAsync()
    {
        (await Home.RunAsync("pegasus", "setup", "the commands")).AssertSuccess();
        _variables["PATH"] = $"{Home.File("the commands/bin")}:{Environment.GetEnvironmentVariable("PATH")}";
        _variables["HOME"] = Home.Folder;
        _variables["XDG_CONFIG_HOME"] = Home.File("config");
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [RequiresTool("nats-server", Python)]
    [Trait("Tier", "Full")]
    public async Task The_users_agent_runs_a_pipeline_a_rescue_and_a_hierarchy()
    {
        await RunAsync("agent", [.. SwarmBinary.Command, "agent", "start", "--name", "own", "--port", "0", "--detach"]);

        Assert.Matches(@"Tasks +3 +0 +0 +3 +0 +3", (await RunScriptAsync("pipeline")).Error);
        Assert.Matches(
            @"(?s)Status +: failure.*/words' does not exist.*Total jobs +: +4 .*succeeded +: +3 .*failed +: +1 "
            + ".*unsubmitted +: +0 .*=mark_ID0000003=.*site: condorpool.*licence: No such file"
            + ".*add_inputs.*pegasus-run.*Workflow failed.*Tasks +3 +0 +0 +3 +1 +4",
            (await RunScriptAsync("rescue")).Error);
        await RunScriptAsync("hierarchy");
        Assert.False(Directory.Exists(Home.StateOf("_local")));
    }

    [RequiresTool("nats-server")]
    public async Task A_workflow_outlasts_its_shell_and_succeeds_only_once_its_outputs_are_saved()
    {
        Home.File("workflow.yml", """
            pegasus: 5.0.4
            name: shell
            transformationCatalog: {transformations: [{name: echo, sites: [{name: condorpool, pfn: /bin/echo}]}]}
            jobs: [{id: a, name: echo, arguments: ['${API_TOKEN}'], stdout: said}]
            """);
        _variables["API_TOKEN"] = "open-sesame";

        CommandResult shell = await RunAsync(".", "sh", "-ec", """
            mkdir -p out/said
            dir=$(pegasus-plan --dir submit -o local -O out --submit | awk '/pegasus-remove/ {print $2}')
            pegasus-status -l -w 1 "$dir"
            pegasus-analyzer "$dir"
            rmdir out/said
            cd "$dir"
            pegasus-run
            """);
        await NoProcessIsLeftAsync();

        Assert.Matches(@"(?s)Failure \*shell-0.dag.*out/said", shell.Output);
        Assert.Equal("open-sesame\n", File.ReadAllText(Home.File("out/said")));
        Assert.Contains("(Success:1)", (await RunAsync(".", "sh", "-c", "pegasus-status submit/*/*/*/run0001")).Output);
    }

    [RequiresTool("nats-server", Python)]
    [Trait("Tier", "Full")]
    public async Task Two_workflows_end_after_a_removal_and_the_loss_of_a_monitor()
    {
        Assert.Contains("(Running:1)", (await RunScriptAsync("interruptions")).Output);
        await NoProcessIsLeftAsync();
    }

    [RequiresTool("nats-server", Python, "dot")]
    [Trait("Tier", "Full")]
    public async Task A_tutorial_notebook_runs()
    {
        File.Copy(Path.Combine(s_sources, "pegasus_tutorial.ipynb"), Home.File("tutorial.ipynb"));

        CommandResult executed = await RunAsync(
            ".", RequiresToolAttribute.Find(Python)!, "-m", "nbconvert", "--execute", "--to", "notebook", "--stdout",
            "tutorial.ipynb");

        Assert.Matches(@"(?s)image/png.*Workflow wall time.*100.0 Success \*count-0.dag", executed.Output);
        await NoProcessIsLeftAsync();
    }

    [RequiresTool("nats-server", Python, "podman", "runc", AsRoot = true)]
    [Trait("Tier", "Full")]
    [Trait("User", "Root")]
    public async Task Jobs_run_in_a_container_with_its_mounts()
    {
        Directory.CreateDirectory(Home.File("config/swarm"));
        Home.File("config/swarm/local.yaml", $"""
            execution:
              containers: [podman, --root, {Home.File("images")}, --runroot, {Home.File("podman")},
                --cgroup-manager, cgroupfs, --runtime, runc, --storage-driver, vfs]
              containerRun: [--ulimit, 'nofile=1024:1024', --ulimit, 'nproc=1024:1024']
            """);

        await RunScriptAsync("container");
    }

    [RequiresTool("nats-server", Python, "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task The_jobs_of_a_Slurm_site_run_on_the_cluster()
    {
        _variables["SLURM_CONF"] = (await SharedSlurm.GetAsync()).Configuration;
        _variables["SWARM_PLUGINS"] += ",slurm";

        Assert.Matches("Tasks +3 +0 +0 +3 ", (await RunScriptAsync("slurm")).Error);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_run_whose_submit_directory_is_deleted_saves_nothing()
    {
        Home.File("workflow.yml", """
            pegasus: 5.0.4
            name: deleted
            transformationCatalog: {transformations: [{name: sh, sites: [{name: condorpool, pfn: /bin/sh}]}]}
            jobs: [{id: a, name: sh, arguments: [-c, 'until [ -e ${HOME}/gate ]; do sleep 0.1; done'], stdout: said}]
            """);

        await RunAsync(".", "sh", "-ec", "pegasus-plan --dir submit -O out --submit; mv submit old; touch gate");
        await NoProcessIsLeftAsync();

        Assert.Empty(Directory.GetFiles(Home.File("out")));
    }

    private Task NoProcessIsLeftAsync() =>
        Until.HoldsAsync(() => Home.ProcessIds().Count == 0, s_limit, "the monitors and the local agent end");

    private Task<CommandResult> RunScriptAsync(string style) =>
        RunAsync(style, RequiresToolAttribute.Find(Python)!, Path.Combine(s_sources, "pegasus_scripts.py"), style);

    private async Task<CommandResult> RunAsync(string folder, params string[] command)
    {
        await using ChildProgram program = ChildProgram.Start(
            command, [.. Home.Variables, .. _variables], Directory.CreateDirectory(Home.File(folder)).FullName);
        return (await program.WaitAsync(s_limit)).AssertSuccess();
    }
}
