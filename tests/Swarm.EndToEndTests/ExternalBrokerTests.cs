using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An external broker, configured with the permissions that the operations guide lists.</summary>
[Trait("Tier", "Full")]
public sealed partial class ExternalBrokerTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    private const int HostConfiguration = 78;

    private static readonly TimeSpan s_limit = TestHome.CommandTimeout;

    [RequiresTool("nats-server")]
    public async Task Agents_work_over_mutual_tls_with_no_more_than_the_manual_grants()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        (await swarm.Home.RunAsync("ca", "init", "--title", "lab")).AssertSuccess();
        foreach (string name in (string[])["broker", "first", "hpc"])
        {
            string token =
                (await swarm.Home.RunAsync("ca", "token", "--for", name, "-o", "quiet")).AssertSuccess().Output;
            (await swarm.Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
        }

        int port = LoopbackPort.Reserve();
        await using ChildProgram broker = ChildProgram.Start(
            ["/usr/bin/env", "nats-server", "-c", swarm.Home.File("nats.conf", Configuration(swarm.Home, port))],
            [new("PATH", $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin")],
            swarm.Home.Folder);
        await Until.HoldsAsync(
            () => broker.Error.Any(line => line.Contains("Server is ready", StringComparison.Ordinal)),
            s_limit,
            "the broker is ready");
        string[] pool = ["--set", $"pool.url=tls://127.0.0.1:{port}", "--accept-data-loss"];
        await swarm.AddWithFlagsAsync("first", pool);
        await swarm.AddWithFlagsAsync("hpc", pool);
        await swarm.WaitForCommonViewAsync("first", "hpc");

        string id = await swarm.DispatchAsync("hpc", "work", "--bash", "one", swarm.RecordExecution, "--on", "hpc");

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "first")).State);
        Assert.Equal(["one 1 hpc"], swarm.Executions());
        Assert.DoesNotContain(broker.Error, line => line.Contains("Violation", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_remote_broker_without_tls_is_refused()
    {
        await using TestHome home = new();

        CommandResult refused = await home.RunAsync(
            "agent", "start", "--name", "a", "--port", "0", "--set", "pool.url=nats://ann:hush@broker.invalid:4222");

        refused.AssertRefused(HostConfiguration, "tls://broker.invalid:4222", "pool.allowPlaintext");
        Assert.DoesNotContain("hush", refused.Error, StringComparison.Ordinal);
    }

    private static string Configuration(TestHome home, int port)
    {
        string manual =
            File.ReadAllText(Path.Combine(SwarmBinary.Repository, "docs", "reference", "broker.md"));
        string user = UserInManual().Match(manual).Value;
        string[] granted =
        [
            "$JS.API.INFO",
            .. Published().Matches(user).Select(subject => subject.Groups[1].Value.Replace("hpc.*", ">")),
        ];
        string founder = ApiLines().Replace(user.Replace("hpc", "first"), "\"$$JS.API.>\" ]");
        IEnumerable<string> exports = granted.Select(subject =>
            $"{{ service: \"{subject}\"{(subject.Contains("NEXT") ? ", response_type: stream" : "")} }}");
        IEnumerable<string> imports =
            granted.Select(subject => $"{{ service: {{ account: LOG, subject: \"{subject}\" }} }}");
        string own = home.StateOf("broker");
        return $$"""
            listen: "127.0.0.1:{{port}}"
            max_payload: 8MB
            jetstream { store_dir: "{{home.File("js")}}" }
            tls {
              cert_file: "{{own}}/identity/certificate.pem", key_file: "{{own}}/agent.key"
              ca_file: "{{own}}/identity/roots.pem", verify_and_map: true
            }
            accounts {
              LOG { jetstream: enabled, users: [{{Named(founder, "first")}}], exports: [{{string.Join(", ", exports)}}] }
              AGENTS { users: [{{Named(user, "hpc")}}], imports: [{{string.Join(", ", imports)}}] }
            }
            """;

        string Named(string entry, string agent)
        {
            using X509Certificate2 certificate = X509Certificate2.CreateFromPem(
                File.ReadAllText(Path.Combine(home.StateOf(agent), "identity", "certificate.pem")));
            string names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().Format(false);
            return entry.Replace("swarm://SWARM/key/KEY", KeyName().Match(names).Value);
        }
    }

    [GeneratedRegex("""\{ user: "swarm://SWARM.*?\} \}""", RegexOptions.Singleline)]
    private static partial Regex UserInManual();

    [GeneratedRegex("""
        "((?:_R_|\$)[^"]*)"
        """)]
    private static partial Regex Published();

    [GeneratedRegex("""
        "\$JS[^\]]*\]
        """)]
    private static partial Regex ApiLines();

    [GeneratedRegex(@"swarm://\w+/key/\w+")]
    private static partial Regex KeyName();
}
