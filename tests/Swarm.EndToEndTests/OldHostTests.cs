using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent with the real glibc of RHEL 8, for which strace fails the calls that Linux 4.18 lacks.</summary>
[Trait("Tier", "Full")]
public sealed class OldHostTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string NewerCalls = "pidfd_open,pidfd_send_signal,clone3,close_range,openat2,faccessat2";

    // The command finds its files beside the running executable, which is now the loader. Descriptor 7 must not leak.
    private const string Launcher = """
        old=$(dirname "$1") calls=$2 built=$(dirname "$3"); shift 3
        cp -R "$built" old && cp "$old/ld-2.28.so" old && exec 7</dev/null
        exec strace -DD -f --seccomp-bpf -o calls -e "trace=$calls" -e "inject=$calls:error=ENOSYS" \
          old/ld-2.28.so --library-path "$old:$(cd -P "$old/../../../lib" && pwd)" old/swarm "$@"
        """;

    [RequiresTool("nats-server", "strace", RequiresToolAttribute.OldGlibc)]
    public Task Programs_run_in_their_own_folders() => RunAsync(NewerCalls);

    [RequiresTool("nats-server", "strace", RequiresToolAttribute.OldGlibc)]
    public Task They_also_do_where_unshare_is_forbidden() => RunAsync($"{NewerCalls},unshare");

    private async Task RunAsync(string failingCalls)
    {
        const string Check = "grep -q libc-2.28 /proc/$PPID/maps; test . -ef $SWARM_WORKINGDIR; test ! -e /dev/fd/7";
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        string glibc = RequiresToolAttribute.Find(RequiresToolAttribute.OldGlibc)!;
        AgentLaunchOptions launch = new(["sh", "-ec", Launcher, "sh", glibc, failingCalls], [], []);
        try
        {
            await swarm.AddAsync("old", launch);

            string id = await swarm.DispatchAsync(
                "old", ["old", .. Enumerable.Range(0, 12).SelectMany(i => new[] { "--bash", $"check-{i}", Check })]);

            (await swarm.RunAsync("campaign", "watch", id)).AssertSuccess();
            Assert.Contains("pidfd_open", File.ReadAllText(swarm.Home.File("calls")), StringComparison.Ordinal);
        }
        finally
        {
            // The tracer holds the agent's output open until the broker has ended too.
            await Processes.EndAsync(swarm.Home.Folder);
        }
    }
}
