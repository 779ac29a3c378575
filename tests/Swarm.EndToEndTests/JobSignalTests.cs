using Swarm.Agent.Configuration;
using Swarm.IntegrationTests.Execution;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>
/// The contract for ending a program, at each place and for each shape of a step. All rows wait side by side for the
/// same signals, and a row ends only when its checkpoint has recorded each of them once.
/// </summary>
[Trait("Tier", "Full")]
[Trait("Waits", "Minutes")]
public sealed class JobSignalTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncLifetime
{
    private const string TimeLimit = "limit";
    private const string OnAgent = ".Within(TimeSpan.FromSeconds(10))";
    private const string AsJob = """.By("slurm")""";
    private const string OnWorker = """.On("group:cpu")""";

    // A second signal would end the sleep in save, and nothing would be saved. Slurm may end the idle sleep first.
    // At a time limit, Slurm itself signals the tasks of srun twice. A sleep that has only just been forked still has
    // the shell's traps, so it would survive a SIGTERM and keep the step alive.
    private const string Training = """
        set -- $(cat state 2>/dev/null)
        [ $# -lt $legs ] || { echo "$@"; exit; }
        save() {
          case $SWARM_ACTIVITY in job-srun | job-launcher) trap '' TERM ;; esac
          kill -9 $! 2>/dev/null; sleep 2 && echo $1 >> state; exit 85
        }
        trap 'save TERM' TERM
        trap 'save USR1' USR1
        while :; do
          sleep 600 >/dev/null 2>&1 &
          : > ready-$#-$SWARM_ACTIVITY
          wait
        done
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    private static readonly Dictionary<string, string> s_shapes = new()
    {
        ["pipe"] = """.Bash($"sh {train} | tee {Result(name)}")""",
        ["later"] = """.Bash($"sh {train} > part\nmv part {Result(name)}")""",
        ["session"] = """.Bash($"setsid -w sh {train} > part\nmv part {Result(name)}")""",
        ["srun"] = """.Bash($"srun sh {train} | tee {Result(name)}")""",
        ["launcher"] = """.Bash($"sh {train} | tee {Result(name)}").With("launcher", "srun")""",
        ["container"] =
            """.Run("/bin/sh", "-c", "sh $0 > part && cat part > $1", train, Result(name)).Container("image.tar")""",
    };

    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output);

    private TempFolder Folder { get; } = new();

    private SlurmCluster? Cluster { get; set; }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    // The agent goes first, or it would replace the canceled jobs.
    public async ValueTask DisposeAsync()
    {
        await _swarm.DisposeAsync();
        await (Cluster?.DisposeAsync() ?? default);
        Folder.Dispose();
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", "srun")]
    public Task A_script_continues_across_three_time_limits_and_two_warnings() => RunTableAsync(
        [], ["pipe", "later", "session"], ["srun", "launcher"], [TimeLimit, TimeLimit, TimeLimit, "USR1", "TERM"]);

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", "podman", "runc", AsRoot = true)]
    [Trait("User", "Root")]
    public Task A_podman_container_continues_across_a_time_limit_and_two_warnings()
    {
        // Podman forwards a signal with 'runc kill', which Slurm's next signal to all processes sometimes ends.
        string runtime = Folder.Below("runc");
        File.WriteAllText(runtime, "#!/bin/sh\ncase \"$*\" in *kill*' 15') exit 143 ;; esac\nexec runc \"$@\"\n");
        File.SetUnixFileMode(runtime, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        ExecutionOptions podman = PrivatePodman.OptionsIn(Folder);
        return RunContainersAsync(podman with { Containers = [.. podman.Containers, "--runtime", runtime] });
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", "apptainer")]
    public Task So_does_an_Apptainer_container() => RunContainersAsync(LocalApptainer.Options);

    private async Task RunContainersAsync(ExecutionOptions runtime)
    {
        await PrivatePodman.MakeAsync(Folder, PrivatePodman.SmallImage, _swarm.Home.File("image.tar"));

        await RunTableAsync(
            [.. ListOf("CONTAINERS", runtime.Containers), .. ListOf("CONTAINERRUN", runtime.ContainerRun)],
            ["container"],
            [],
            [TimeLimit, "USR1", "TERM"]);

        static IEnumerable<KeyValuePair<string, string?>> ListOf(string key, IEnumerable<string> words) =>
            words.Select((word, i) => new KeyValuePair<string, string?>($"SWARM_EXECUTION__{key}__{i}", word));
    }

    private async Task RunTableAsync(
        KeyValuePair<string, string?>[] settings, string[] shapes, string[] ofJobs, string[] endings)
    {
        // 30 s is Slurm's default.
        SlurmCluster cluster = Cluster = await SlurmCluster.StartAsync(nodes: 2, graceSeconds: 30);
        await _swarm.AddAsync(
            "login", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration), .. settings], []));

        Row[] rows = [.. shapes.Select(shape => new Row($"agent-{shape}", shape, OnAgent))];
        await using (ChildProgram local = Start(_swarm.Home, rows, legs: 1))
        {
            await AssertSavedAsync(_swarm.Home, local, rows, "TERM");
        }

        (await _swarm.RunAsync("worker", "add", "cpu", "--cores", $"{shapes.Length}", "--max", "1")).AssertSuccess();
        rows =
        [
            .. shapes.Concat(ofJobs).Select(shape => new Row($"job-{shape}", shape, AsJob)),
            .. shapes.Select(shape => new Row($"worker-{shape}", shape, OnWorker)),
        ];
        await using ChildProgram run = Start(_swarm.Home, rows, endings.Length);
        for (int leg = 0; leg < endings.Length; leg++)
        {
            await WaitUntilReadyAsync(_swarm.Home, rows, leg);
            await EndJobsAsync(cluster, endings[leg]);
        }

        await AssertSavedAsync(_swarm.Home, run, rows, string.Join(' ', endings).Replace(TimeLimit, "TERM"));
    }

    private static ChildProgram Start(TestHome home, Row[] rows, int legs)
    {
        home.File("train.sh", $"legs={legs}\n{Training}\n");
        IEnumerable<string> steps = rows.Select(row => $"""
            name = "{row.Name}";
            c.Step(name){s_shapes[row.Shape]}{row.Place}.Checkpoint("state").Retry({legs + 1});
            """);
        home.File("c.cs", $"""
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("legs{legs}");
            var train = new Input("train.sh");
            string name;
            {string.Join('\n', steps)}
            await c.DispatchAsync();
            """);
        return home.Start(["campaign", "run", "c.cs", "--results", ResultsOf(rows)]);
    }

    // A container sees only its workspace, so the marks are there.
    private static async Task WaitUntilReadyAsync(TestHome home, Row[] rows, int leg)
    {
        EnumerationOptions below =
            new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (Row row in rows)
        {
            await Until.HoldsAsync(
                () => Directory.EnumerateFiles(home.Folder, $"ready-{leg}-{row.Name}", below).Any(),
                s_limit,
                $"{row.Name} continues from checkpoint {leg}");
        }
    }

    // At a time limit this cluster signals all processes. A warning goes only to the job's script, as every signal does
    // where Slurm tracks processes by cgroups. Slurm looks for expired jobs every 30 s.
    private static async Task EndJobsAsync(SlurmCluster cluster, string ending)
    {
        string running = await cluster.RunAsync("squeue", "-h", "-t", "running", "-o", "%i");
        foreach (string job in running.Split('\n'))
        {
            if (ending == TimeLimit)
            {
                await cluster.RunAsync("scontrol", "update", $"JobId={job}", "TimeLimit=1");
                await cluster.RunAsync("scontrol", "update", $"JobId={job}", "EndTime=now+2");
            }
            else
            {
                await cluster.RunAsync("scancel", "--batch", $"--signal={ending}", job);
            }
        }
    }

    private static async Task AssertSavedAsync(TestHome home, ChildProgram run, Row[] rows, string signals)
    {
        (await run.WaitAsync(s_limit)).AssertSuccess();
        Assert.Equal(
            rows.Select(row => $"{row.Name}: {signals}\n"),
            rows.Select(row => $"{row.Name}: {File.ReadAllText(home.File($"{ResultsOf(rows)}/{row.Name}"))}"));
    }

    private static string ResultsOf(Row[] rows) => $"out-{rows[0].Name}";

    private sealed record Row(string Name, string Shape, string Place);
}
