using System.Net;
using System.Net.Sockets;
using System.Text;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Every mover against a server that answers with garbage, nothing, a part, or too late.</summary>
public sealed class BadAnswerTests : TestWithPrograms
{
    private const string Ok = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: ";

    // Null keeps the connection open without an answer.
    private static readonly string?[] s_answers =
        ["\u0001\u0002garbage\r\n\r\n", "", $"{Ok}100\r\n\r\n{{\"a\":", null];

    [Fact]
    public Task Http_fails_with_a_reason() => CheckAsync("http", port => $"http://127.0.0.1:{port}/x", s_answers);

    [Fact]
    public Task Globus_fails_with_a_reason() => CheckAsync(
        "globus",
        _ => $"globus://{GlobusSimulator.Remote}/x",
        [.. s_answers, $"{Ok}0\r\n\r\n", $"{Ok}2\r\n\r\n[]", $"{Ok}29\r\n\r\n{{\"access_token\":\"t\",\"type\":5}}"]);

    [Fact]
    public Task S3_fails_with_a_reason() =>
        CheckAsync("s3", _ => "s3://bucket/x/", [.. s_answers, $"{Ok}0\r\n\r\n", $"{Ok}13\r\n\r\n<html></html>"]);

    [Fact]
    public Task Ftp_fails_with_a_reason() => CheckAsync("ftp", port => $"ftp://127.0.0.1:{port}/x", [null]);

    [RequiresTool("rsync")]
    public Task Rsync_fails_with_a_reason() => CheckAsync(
        "rsync", port => $"rsync://127.0.0.1:{port}/m/x", ["garbage\n", "", "@RSYNCD: 31.0\n@RSYNCD: O", null]);

    [RequiresTool("rsync", "ssh", "sftp")]
    public async Task Rsync_over_ssh_and_sftp_fail_with_a_reason()
    {
        foreach (string name in new[] { "rsync-ssh", "sftp" })
        {
            await CheckAsync(name, port => $"sftp://127.0.0.1:{port}/x", ["garbage\n", "", "SSH-2.0-x\r\n\0\0", null]);
        }
    }

    [Fact]
    public async Task A_throwing_mover_neither_crashes_the_agent_nor_leaks_a_query_string()
    {
        string[] members = ["Name", "Description", "Schemes", "CanSend", "CostOf", "ForOwner", "ReportAsync"];
        foreach (string member in (string[])[.. members, "ListAsync", "FetchAsync", "SendAsync"])
        {
            await using TestNet net = new();
            net.ExtraMovers.Add(new BrokenMover(member));
            TestSite site = net.Add("alpha");

            ActivityOutcome outcome = await site.Start(Orders.Single(
                Orders.Sh("use", "echo > out", "sftp://127.0.0.1/out").Reads("http://127.0.0.1/x?sig=TOKEN")));
            IDataMover mover = Assert.Single(site.Fabric.Movers);
            _ = mover.Description;
            PluginReport report = await mover.ReportAsync(CancellationToken.None);

            string told = $"{outcome} {string.Join(' ', report.Findings)}";
            Assert.Contains($"bug in {member}", told, StringComparison.Ordinal);
            Assert.DoesNotContain("TOKEN", told, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_mover_that_ignores_its_time_limit_is_abandoned()
    {
        Microsoft.Extensions.Time.Testing.FakeTimeProvider time = new();
        Task<IReadOnlyList<RemoteFile>> listing = GuardedMover.Of(new BrokenMover("hang"), time).ListAsync("cas://x");
        time.Advance(TimeSpan.FromHours(2));
        time.Advance(TimeSpan.FromMinutes(1));

        SwarmException late = await Assert.ThrowsAsync<SwarmException>(() => listing);
        Assert.Contains("no answer in", late.Message, StringComparison.Ordinal);
    }

    private static async Task ServeAsync(TcpListener listener, string? answer, CancellationToken cancellationToken)
    {
        while (true)
        {
            using Socket socket = await listener.AcceptSocketAsync(cancellationToken);
            try
            {
                byte[] buffer = new byte[4096];
                await socket.ReceiveAsync(buffer, cancellationToken);
                if (answer is not null)
                {
                    await socket.SendAsync(Encoding.Latin1.GetBytes(answer), cancellationToken);
                    socket.Shutdown(SocketShutdown.Send);
                }

                while (await socket.ReceiveAsync(buffer, cancellationToken) > 0)
                {
                    // Read until the client gives up.
                }
            }
            catch (SocketException)
            {
                // The client reset the connection.
            }
        }
    }

    private async Task CheckAsync(string name, Func<int, string> referenceAt, string?[] answers)
    {
        MetadataTrap.Check();
        string secret = Moves.Private(_files.Write("secret", "s"));
        await Task.WhenAll(answers.Select(async (answer, index) =>
        {
            using TcpListener listener = new(IPAddress.Loopback, 0);
            using CancellationTokenSource stop = new();
            listener.Start();
            Task serving = ServeAsync(listener, answer, stop.Token);
            string url = $"http://{listener.LocalEndpoint}";
            MoverOptions options = new()
            {
                Ssh = new() { ConnectTimeout = TimeSpan.FromSeconds(1), KeyFile = secret, KnownHostsFile = secret },
                Globus = new()
                {
                    ClientId = "c",
                    SecretFile = secret,
                    Collection = "c",
                    AuthUrl = url,
                    TransferUrl = url,
                },
                S3 = [new() { Endpoint = url, Owners = ["*"], AccessKeyId = "k", SecretKeyFile = secret }],
            };
            TimeSpan stall = answer is null ? TimeSpan.FromMilliseconds(200) : SkippingTime.Stall;
            IDataMover mover = BuiltInMovers.All(options, new MoverTools(_runner, stall, new SkippingTime()))
                .Single(one => one.Name == name).ForOwner(new("ann", []));
            string reference = referenceAt(((IPEndPoint)listener.LocalEndpoint).Port);

            await Assert.ThrowsAsync<SwarmException>(async () => await mover.FetchAsync(
                Moves.Of(reference, _files.Below($"{index}"), [.. await mover.ListAsync(reference)])))
                .WaitAsync(TimeSpan.FromMinutes(2));

            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
        }));
        MetadataTrap.Check();
    }

    private sealed class BrokenMover(string broken) : IDataMover
    {
        public string Name => Or("broken");

        public string Description => Or("");

        public IReadOnlyList<string> Schemes => Or<string[]>(["http", "sftp"]);

        public bool CanSend => Or(true);

        public TimeSpan CostOf(int files) => Or(TimeSpan.Zero);

        public IDataMover ForOwner(DataOwner owner) => Or(this);

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            new(Or(new PluginReport(true, "", [])));

        public ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
            DataRef.Uri remote, CancellationToken cancellationToken) =>
            broken == "hang" ? new(new TaskCompletionSource<IReadOnlyList<RemoteFile>>().Task)
                : new(Or<RemoteFile[]>([new("", 1)]));

        public ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken) =>
            new(File.WriteAllTextAsync(move.LocalPath, Or("x"), cancellationToken));

        public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
            new(Or(Task.CompletedTask));

        private T Or<T>(T value, [System.Runtime.CompilerServices.CallerMemberName] string member = "") =>
            member == broken ? throw new FormatException($"bug in {member} at http://127.0.0.1/x?sig=TOKEN") : value;
    }
}
