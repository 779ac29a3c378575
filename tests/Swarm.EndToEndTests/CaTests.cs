using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A swarm with a CA: enrolment, rejection, revocation and the secrecy of keys.</summary>
[Trait("Run", "CI")]
public sealed class CaTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncLifetime
{
    private const int HostConfiguration = 78;
    private const int Usage = 2;
    private const int NotAllowed = 77;

    private static readonly TimeSpan s_limit = TestHome.CommandTimeout;

    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output);

    private TestHome Home => _swarm.Home;

    private string Ca => Path.Combine(Home.Folder, "data", "swarm", "ca");

    private string Backup => Home.File("log.tar");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _swarm.DisposeAsync();

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_backup_of_a_trimmed_log_restores_after_its_only_signer_was_revoked()
    {
        string id = await BackUpAndLoseAsync();

        // Revocations and certificates have times in whole seconds.
        await NextSecondAsync();
        (await Home.RunAsync("ca", "revoke", "a", "--why", "lost")).AssertSuccess();
        await NextSecondAsync();
        await RestoreAsync();

        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "a")).State);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_backup_of_a_trimmed_log_restores_after_the_CA_key_of_its_signer_was_retired()
    {
        string id = await BackUpAndLoseAsync();
        (await Home.RunAsync("ca", "rotate")).AssertSuccess();
        (await Home.RunAsync("ca", "rotate", "--finish")).AssertSuccess();
        (await Home.RunAsync("ca", "user", User, "--group", "founder", "--operator")).AssertSuccess();

        // Only the new key signs this list.
        (await Home.RunAsync("ca", "revoke", "b", "--why", "lost")).AssertSuccess();
        await RestoreAsync();

        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "a")).State);
        (await Home.RunAsync("data", "locate", $"{id}/one", "--agent", "a")).AssertSuccess();
        await RunsOnAsync("a");

        // The log verifies a request with its own trust list.
        await _swarm["a"].WaitForLogAsync("trust list 4 is active");
        (await Home.RunAsync("campaign", "delete", id, "--agent", "a")).AssertSuccess();
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_operator_enrols_agents_and_users_and_revokes_an_agent()
    {
        TestAgent a = await FoundAsync();
        (await Home.RunWithInputAsync(await TokenAsync("--for", "b"), "ca", "join", "-")).AssertSuccess();
        TestAgent b = await StartAsync("b");
        await _swarm.WaitForViewAsync("a", "a", "b");
        await RunsOnAsync("b");

        // Remote commands need a user certificate.
        string remote = a.Endpoint;
        (await Home.RunAsAsync("ann", "agent", "list", "--agent", remote))
            .AssertRefused(HostConfiguration, "swarm ca token --user");
        string token = await TokenAsync("--for", "ann", "--user");
        (await Home.RunWithInputAsync(token, "ca", "join", "-", "--state", Home.File("of-ann/swarm/user")))
            .AssertSuccess();
        JsonElement list =
            (await Home.RunAsAsync("ann", "agent", "list", "--agent", remote, "-o", "json")).AssertSuccess().Json;
        Assert.Equal(2, list.GetArrayLength());
        (await Home.RunAsAsync("ann", "agent", "drain", "--agent", remote)).AssertRefused(NotAllowed, "operator");

        (await Home.RunAsync("ca", "revoke", "b", "--why", "left the lab")).AssertSuccess();
        await a.WaitForLogAsync("the link of b is closed: the certificate of agent b was revoked");
        await b.WaitForLogAsync("left the lab");
        await _swarm.WaitForViewAsync("a", "a");
        await b.KillAsync();
        (await Home.RunAsync("agent", "start", "--name", "b", "--port", "0"))
            .AssertRefused(HostConfiguration, "certificate of agent b was revoked", "left the lab");

        // A certificate issued in the same second as the revocation is revoked too.
        await NextSecondAsync();
        (await Home.RunWithInputAsync(await TokenAsync("--for", "b"), "ca", "join", "-")).AssertSuccess();
        await StartAsync("b");
        await _swarm.WaitForViewAsync("a", "a", "b");
        await RunsOnAsync("b");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_foreign_or_expired_certificate_is_refused_and_both_sides_say_why()
    {
        TestAgent a = await FoundAsync();
        (await Home.RunWithInputAsync(await TokenAsync("--for", "old", "--good-for", "5s"), "ca", "join", "-"))
            .AssertSuccess();
        (await Home.RunAsAsync("eve", "ca", "init")).AssertSuccess();
        CommandResult token = await Home.RunAsAsync(
            "eve", "ca", "token", "--for", "eve", "--folder", Home.File("of-eve/swarm/ca"), "-o", "quiet");
        (await Home.RunWithInputAsync(token.AssertSuccess().Output, "ca", "join", "-")).AssertSuccess();

        (await Home.RunAsync("agent", "start", "--name", "eve", "--port", "0", "--join", a.Endpoint))
            .AssertRefused(HostConfiguration, "certificate of agent a was not issued by this swarm's authority");
        await a.WaitForLogAsync("may have refused this agent's certificate); if it is an agent, its log says why");

        X509Certificate2Collection old = HostileMember.ReadCertificates(Home.StateOf("old"));
        await Until.HoldsAsync(
            () => TimeProvider.System.GetUtcNow() > old[0].NotAfter.ToUniversalTime(), s_limit, "it runs out");
        (await Home.RunAsync("agent", "start", "--name", "old", "--port", "0", "--join", a.Endpoint))
            .AssertRefused(HostConfiguration, "certificate of agent old expired at", "swarm ca join");
        Assert.Matches(
            "certificate: problem: .*swarm ca readmit old",
            (await Home.RunAsync("agent", "doctor", "--name", "old", "--port", "0", "-o", "table")).Error);

        // The agent refuses to start, and a raw client with its certificate is rejected.
        using HostileClient client = HostileClient.OfPort(a.Endpoint, old, new Random(1));
        await client.LinkAsync([new PeerFrame()], CancellationToken.None);
        await a.WaitForLogAsync("certificate of agent old expired at");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_issuing_agent_enrols_others_while_the_CA_is_offline()
    {
        await FoundAsync();
        (await Home.RunAsync("ca", "delegate", "b")).AssertSuccess();
        await StartAsync("b", "--join", _swarm["a"].Endpoint);
        await _swarm.WaitForViewAsync("a", "a", "b");

        string away = Ca + ".away";
        Directory.Move(Ca, away);
        string token = await TokenAsync("--by", "b", "--uses", "2");
        foreach (string pilot in (string[])["p1", "p2"])
        {
            (await Home.RunWithInputAsync(token, "ca", "join", "-", "--name", pilot)).AssertSuccess();
            await StartAsync(pilot);
        }

        (await Home.RunWithInputAsync(token, "ca", "join", "-", "--name", "p3"))
            .AssertRefused(HostConfiguration, "was already used");
        await _swarm.WaitForViewAsync("a", "a", "b", "p1", "p2");
        await RunsOnAsync("p1");

        // Evictions and pardons are signed by the operator, and every agent verifies them.
        (await Home.RunAsync("agent", "evict", "p2", "--agent", "b")).AssertSuccess();
        await _swarm.WaitForViewAsync("a", "a", "b", "p1");
        (await Home.RunAsync("agent", "pardon", "p2", "--agent", "a")).AssertSuccess();

        Directory.Move(away, Ca);
        (await Home.RunAsync("ca", "revoke", "b", "--why", "stolen")).AssertSuccess();
        await _swarm["a"].WaitForLogAsync("the link of p1 is closed: the certificate of issuer b was revoked");
        await _swarm.WaitForViewAsync("a", "a");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_CA_key_is_rotated_in_a_running_swarm()
    {
        await FoundAsync();
        (await Home.RunWithInputAsync(await TokenAsync("--for", "b"), "ca", "join", "-")).AssertSuccess();
        await StartAsync("b");
        await _swarm.WaitForViewAsync("a", "a", "b");

        (await Home.RunAsync("ca", "rotate")).AssertSuccess();
        foreach (string name in (string[])["a", "b"])
        {
            string kind = name == "a" ? "--issuer" : "--folder";
            string[] more = name == "a" ? [] : [Ca];
            string token = (await Home.RunAsync(["ca", "token", "--for", name, kind, .. more, "-o", "quiet"]))
                .AssertSuccess().Output;
            (await Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
        }

        (await Home.RunAsync("ca", "user", User, "--group", "founder", "--operator")).AssertSuccess();
        await _swarm["a"].WaitForLogAsync("trust list 2 is active");
        await _swarm["b"].WaitForLogAsync("trust list 2 is active");
        await Until.HoldsAsync(
            () => _swarm.Agents.All(agent => agent.Log.Count(line => line.Contains("this is agent")) == 2),
            s_limit, "both show their new certificates");
        (await Home.RunAsync("ca", "rotate", "--finish")).AssertSuccess();
        await _swarm["b"].WaitForLogAsync("trust list 3 is active");

        await _swarm.WaitForViewAsync("a", "a", "b");
        await RunsOnAsync("b");
        (await Home.RunWithInputAsync(await TokenAsync("--for", "c"), "ca", "join", "-")).AssertSuccess();
        await StartAsync("c");
        await _swarm.WaitForViewAsync("a", "a", "b", "c");
    }

    [RequiresTool("nats-server")]
    public async Task A_swarm_without_a_CA_listens_only_on_loopback()
    {
        (await Home.RunAsync(
            "agent", "start", "--name", "a", "--port", "0", "--accept-data-loss", "--set", "listen=0.0.0.0"))
            .AssertRefused(HostConfiguration, "swarm ca init", "127.0.0.1");
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Token_and_folder_errors_name_the_remedy()
    {
        (await Home.RunAsync("ca", "token", "--for", "a")).AssertRefused(HostConfiguration, "swarm ca init");
        (await Home.RunAsync("ca", "init")).AssertSuccess();
        (await Home.RunAsync("ca", "init")).AssertRefused(HostConfiguration, "swarm ca rotate");
        (await Home.RunAsync("ca", "join", "swarm-join-nonsense")).AssertRefused(Usage, "swarm ca token");
        (await Home.RunAsync("ca", "token", "--valid", "soon")).AssertRefused(Usage, "15m");
        (await Home.RunAsync("ca", "token", "--for", "A B")).AssertRefused(Usage, "a-z");
        (await Home.RunAsync("ca", "token", "--by", "nobody"))
            .AssertRefused(HostConfiguration, "swarm ca token --issuer");
        (await Home.RunAsync("ca", "revoke", "No Name")).AssertRefused(Usage, "swarm ca list");
        (await Home.RunAsync("ca", "rotate", "--finish")).AssertRefused(HostConfiguration, "swarm ca rotate");

        string token = (await Home.RunAsync("ca", "token", "--for", "a", "-o", "quiet")).AssertSuccess().Output;
        (await Home.RunWithInputAsync(token, "ca", "join", "-", "--name", "b")).AssertRefused(Usage, "for 'a'");
        (await Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
        (await Home.RunWithInputAsync(token, "ca", "join", "-", "--state", Home.File("elsewhere")))
            .AssertRefused(HostConfiguration, "was already used");
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(Path.Combine(Ca, "authority.key")));
        JsonElement list = (await Home.RunAsync("ca", "list", "--output", "json")).AssertSuccess().Json;
        Assert.Equal(
            ["agent", "user"],
            list.GetProperty("certificates").EnumerateArray()
                .Select(one => one.GetProperty("kind").GetString()!).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_token_on_the_command_line_is_redacted()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        (await Home.RunAsync("ca", "init")).AssertSuccess();
        string folder = (await Home.RunAsync("ca", "token", "--for", "a", "-o", "quiet")).AssertSuccess().Output.Trim();
        string token = WithIssuerAddress(folder, $"127.0.0.1:{((IPEndPoint)silent.LocalEndpoint).Port}");

        await using ChildProgram join = Home.Start(["ca", "join", token]);
        using Socket _ = await silent.AcceptSocketAsync();
        string shown = File.ReadAllText($"/proc/{join.ProcessId}/cmdline");

        Assert.Contains("join", shown, StringComparison.Ordinal);
        Assert.DoesNotContain(token[..40], shown, StringComparison.Ordinal);
        Assert.Contains(new string('x', token.Length), shown, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task No_secret_is_in_a_log_an_argument_list_a_message_or_a_campaign()
    {
        List<string> shown = [];
        using CancellationTokenSource enough = new();
        Task watching = WatchArgumentsAsync(shown, enough.Token);
        await FoundAsync();
        string token = await TokenAsync("--for", "b");
        (await Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
        await StartAsync("b");
        TestAgent loose = await StartAsync("loose", "--accept-data-loss");
        string secretFile = Path.Combine(loose.StateFolder, "swarm.secret");
        await StartAsync("other", "--join", loose.Endpoint, "--secret-file", secretFile);
        await _swarm.WaitForViewAsync("a", "a", "b");
        await _swarm.WaitForViewAsync("loose", "loose", "other");
        string campaign = await RunsOnAsync("b");
        string document =
            (await Home.RunAsync("campaign", "show", campaign, "--agent", "a", "--output", "json")).AssertSuccess()
                .Output;
        await enough.CancelAsync();
        await watching;

        string[] secrets = [.. Secrets(token, secretFile)];
        Assert.True(secrets.Length >= 12, $"only {secrets.Length} were found");
        string[] logs = [.. _swarm.Agents.SelectMany(agent => agent.Log), document, .. shown];
        Assert.All(secrets, secret =>
            Assert.DoesNotContain(logs, line => line.Contains(secret, StringComparison.Ordinal)));

        // Locked files are readable once their agent is gone, and without brokers no file appears or disappears.
        await Processes.EndAsync(Home.Folder);

        // The broker's folder holds every message, and also its log and configuration.
        string[] kept =
        [
            .. _swarm.Agents.SelectMany(agent => (string[])["broker", "data"],
                (agent, folder) => Path.Combine(agent.StateFolder, folder))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)),
        ];
        Assert.Contains(kept, file => file.EndsWith(".blk", StringComparison.Ordinal));
        Assert.All(kept, file =>
        {
            string bytes = Encoding.Latin1.GetString(File.ReadAllBytes(file));
            Assert.All(secrets, secret => Assert.DoesNotContain(secret, bytes, StringComparison.Ordinal));
        });
    }

    // A line of each key file, the token, and the secrets as raw bytes, hexadecimal and base64.
    private IEnumerable<string> Secrets(string token, string secretFile)
    {
        foreach (string file in Directory.EnumerateFiles(Home.Folder, "*.key", SearchOption.AllDirectories))
        {
            yield return File.ReadAllLines(file)[1];
        }

        yield return token;
        byte[][] secrets = [.. new[] { File.ReadAllBytes(secretFile), Decode(token).AsSpan(34, 16).ToArray() }];
        foreach (byte[] secret in secrets)
        {
            yield return Encoding.Latin1.GetString(secret);
            yield return Convert.ToHexString(secret);
            yield return Convert.ToHexStringLower(secret);
            yield return Convert.ToBase64String(secret);
        }
    }

    private async Task WatchArgumentsAsync(List<string> shown, CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                foreach (int processId in Home.ProcessIds())
                {
                    shown.Add(Read($"/proc/{processId}/cmdline") + Read($"/proc/{processId}/environ"));
                }
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // Returns the token with another issuer address, which is its last field.
    private static string WithIssuerAddress(string token, string place)
    {
        byte[] bytes = Decode(token);
        int name = 51 + bytes[50];
        byte[] led = [.. bytes.AsSpan(0, name), .. Encoding.UTF8.GetBytes(place)];
        return "swarm-join-" + Convert.ToBase64String(led).TrimEnd('=').Replace('+', '-').Replace('/', '_');
    }

    private static byte[] Decode(string token)
    {
        string text = token["swarm-join-".Length..].Replace('-', '+').Replace('_', '/');
        return Convert.FromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='));
    }

    /// <summary>Runs a campaign, backs up the trimmed log, and destroys the only agent.</summary>
    private async Task<string> BackUpAndLoseAsync()
    {
        TestAgent a = await FoundAsync("--set", "pool.retention=00:00:00");
        string id = await RunsOnAsync("a");
        (await Home.RunAsync("pool", "snapshot", "--agent", "a")).AssertSuccess();
        (await Home.RunAsync("pool", "snapshot", "--agent", "a")).AssertSuccess();
        await a.WaitForLogAsync("trimmed the log");
        await Until.HoldsAsync(
            async () => (await Home.RunAsync("pool", "backup", Backup, "--agent", "a")).ExitCode == 0,
            s_limit,
            "a backup");
        await a.KillHostAsync();
        Directory.Delete(a.StateFolder, recursive: true);
        return id;
    }

    private async Task RestoreAsync()
    {
        TestAgent a = _swarm["a"];
        (await Home.RunWithInputAsync(await TokenAsync("--issuer", "--for", "a"), "ca", "join", "-")).AssertSuccess();
        await a.StartAsync();
        (await Home.RunAsync("pool", "restore", Backup, "--force", "--agent", "a")).AssertSuccess();
        await a.WaitForExitAsync(s_limit);
        await a.StartAsync();
    }

    private static Task NextSecondAsync()
    {
        long second = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        return Until.HoldsAsync(
            () => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() > second, s_limit, "a second");
    }

    /// <summary>Creates a CA and the first agent, which is an issuer and listens on all interfaces.</summary>
    // These tests remove one of two members, which takes lossWait. FaultTests keep the real timeouts.
    private async Task<TestAgent> FoundAsync(params string[] flags)
    {
        (await Home.RunAsync("ca", "init", "--title", "lab")).AssertSuccess();
        string token =
            (await Home.RunAsync("ca", "token", "--issuer", "--for", "a", "-o", "quiet")).AssertSuccess().Output;
        (await Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
        int port = LoopbackPort.Reserve();
        return await StartAsync(
            "a",
            [
                "--accept-data-loss", "--set", "listen=0.0.0.0", "--set", $"advertise=127.0.0.1:{port}",
                "--set", $"port={port}", "--set", "agreement.lossWait=2s", .. flags,
            ]);
    }

    // An agent enrolled with a token needs no join flags.
    private Task<TestAgent> StartAsync(string name, params string[] flags) => _swarm.AddWithFlagsAsync(name, flags);

    private async Task<string> TokenAsync(params string[] arguments) =>
        (await Home.RunAsync(["ca", "token", "-o", "quiet", .. arguments])).AssertSuccess().Output.Trim();

    private async Task<string> RunsOnAsync(string agent)
    {
        string id = await _swarm.DispatchAsync(
            "a", "small", "--bash", "one", "echo \"$SWARM_AGENT\" > one.txt", "--writes", "one.txt", "--on", agent);
        (await Home.RunAsync("campaign", "watch", id, "--agent", "a")).AssertSuccess();
        string file = Home.File($"{id}.txt");
        (await Home.RunAsync("data", "get", $"{id}/one", file, "--agent", "a")).AssertSuccess();
        Assert.Equal(agent, File.ReadAllText(file).Trim());
        return id;
    }

    // The first certificate issued is the founding user's.
    private string User =>
        JsonElement.Parse(File.ReadLines(Path.Combine(Ca, "issued.jsonl")).First()).GetProperty("name").GetString()!;
}
