using System.Security.Cryptography.X509Certificates;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Months in a swarm with a single broker, on a shifted clock. <c>tests/two-years.sh</c> has replicas.</summary>
[Trait("Tier", "Full")]
public sealed class ExpiryTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    private int _day;

    private TestHome Home { get; } = new();

    public async ValueTask InitializeAsync()
    {
        await using ChildProgram compiler = ChildProgram.Start(
            ["gcc", "-shared", "-fPIC", "-o", Home.File("clock.so"), $"{SwarmBinary.Repository}/tests/shifted-clock.c"],
            []);
        (await compiler.WaitAsync(s_limit)).AssertSuccess();
        Advance(0);
        File.SetUnixFileMode(
            Home.File("nats", $"#!/bin/sh\n{Shifted}\nexec {RequiresToolAttribute.Find("nats-server")} \"$@\"\n"),
            UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string log in Directory.GetFiles(Home.Folder, "agent.log", SearchOption.AllDirectories))
        {
            output.WriteLine(File.ReadAllText(log));
        }

        await Home.DisposeAsync();
    }

    private string Shifted => $"export LD_PRELOAD={Home.File("clock.so")} SHIFTED_CLOCK={Home.File("shift")}";

    [RequiresTool("nats-server", "gcc")]
    public async Task Agents_renew_without_the_CA_and_come_back_after_a_year_of_being_off()
    {
        (await RunAsync("""
            swarm ca init
            XDG_DATA_HOME=ann swarm ca user ann --folder data/swarm/ca
            swarm ca token --issuer --for a -o quiet | swarm ca join -
            start a
            swarm ca token --for b -o quiet | swarm ca join -
            start b
            mv data/swarm/ca offline
            """)).AssertSuccess();
        for (int i = 0; i < 3; i++)
        {
            Advance(21);
            await Until.HoldsAsync(() => DaysLeft("a") == 30 && DaysLeft("b") == 30, s_limit, "both have renewed");
            await HealthyAsync();
        }

        (await RunAsync("swarm agent stop b; swarm agent stop a")).AssertSuccess();
        Advance(280);

        (await RunAsync("start a")).AssertSuccess();
        (await RunAsync("start b")).AssertRefused(78, "swarm ca readmit b");
        (await RunAsync("swarm ca readmit b typo")).AssertRefused(2, "no agent 'typo'", "--force");
        (await RunAsync("swarm ca readmit never-joined --force")).AssertSuccess();
        (await RunAsync("swarm ca readmit b; start b")).AssertSuccess();
        await HealthyAsync();
        CommandResult ofAnn = await RunAsync("export XDG_DATA_HOME=ann; swarm campaign list; swarm status -o quiet");
        Assert.Contains("your certificate expires at", ofAnn.Error, StringComparison.Ordinal);
        Assert.Equal((1, true), (ofAnn.ExitCode, ofAnn.Output.Contains("certificate ann", StringComparison.Ordinal)));
    }

    [RequiresTool("nats-server", "gcc")]
    public async Task An_agent_that_cannot_reach_the_issuer_enrols_and_is_readmitted_through_a_member()
    {
        (await RunAsync($"""
            swarm ca init
            swarm ca token --issuer --for a -o quiet | swarm ca join -
            SWARM_ADVERTISE=127.0.0.1:{LoopbackPort.Reserve()} start a
            swarm ca token --for b -o quiet | swarm ca join - --address 127.0.0.1:$(cat state/swarm/a/port)
            start b
            swarm ca token --for c --good-for 1d -o quiet |
              swarm ca join - --address 127.0.0.1:$(cat state/swarm/b/port)
            start c
            swarm agent stop c
            """)).AssertSuccess();
        Advance(2);

        (await RunAsync("swarm ca readmit c; start c")).AssertSuccess();

        Assert.Equal(1, DaysLeft("c"));
    }

    [RequiresTool("nats-server", "gcc")]
    public async Task An_existing_swarm_gets_a_standby_which_renews_certificates_after_the_founders_loss()
    {
        (await RunAsync("""
            swarm ca init
            swarm ca token --issuer --for first -o quiet | swarm ca join -
            start first
            export SWARM_AGENT=first
            swarm pool replicate --auto
            swarm invite b | swarm join --port 0
            cp state/swarm/b/seeds .
            swarm invite a --trusted | swarm join --port 0 --set broker.executable=$PWD/nats
            until grep -qs standby state/swarm/b/replicas.json; do sleep 0.1; done
            swarm agent stop b
            cp seeds state/swarm/b   # as if it had stopped before it saved the new member's address
            swarm agent stop first --with-broker
            rm -r state/swarm/first data/swarm/ca
            swarm pool recover --name a --force
            swarm agent start --name b --detach
            """)).AssertSuccess();

        Advance(21);

        await Until.HoldsAsync(() => DaysLeft("a") == 30 && DaysLeft("b") == 30, s_limit, "both have renewed");
    }

    private Task HealthyAsync() => Until.HoldsAsync(
        async () => await RunAsync("swarm status -o json") is { ExitCode: 0 } status
            && status.Json.GetProperty("members").GetInt32() == 2,
        s_limit,
        "the swarm is healthy");

    private void Advance(int days)
    {
        using FileStream shift = File.OpenWrite(Home.File("shift"));
        shift.Write(BitConverter.GetBytes((_day += days) * 86_400L));
    }

    private int DaysLeft(string agent)
    {
        using X509Certificate2 own =
            X509Certificate2.CreateFromPem(File.ReadAllText($"{Home.StateOf(agent)}/identity/certificate.pem"));
        return (int)Math.Round((own.NotAfter.ToUniversalTime() - TimeProvider.System.GetUtcNow()).TotalDays) - _day;
    }

    private async Task<CommandResult> RunAsync(string commands)
    {
        string script = $$"""
            {{Shifted}} SWARM_AGENT=a PATH={{SwarmBinary.Folder}}:$PATH
            start() {
              swarm agent start -d --name $1 --port 0 --set plugins.0=shell --set broker.executable=$PWD/nats
            }
            {{commands}}
            """;
        await using ChildProgram shell = ChildProgram.Start(["bash", "-ec", script], [.. Home.Variables], Home.Folder);
        return await shell.WaitAsync(s_limit);
    }
}
