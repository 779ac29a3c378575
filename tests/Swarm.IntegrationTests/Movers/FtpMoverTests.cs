using System.Net;
using System.Net.Sockets;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

public sealed class FtpMoverTests : TestWithPrograms
{
    private readonly IDataMover _mover = Moves.Mover("ftp", new MoverOptions(), TimeProvider.System);

    [RequiresTool("vsftpd", "nats-server")]
    public async Task A_url_names_a_server_unless_an_agent_is_called_ftp()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        string url = host.UrlOf(_files.Write("reads.fq", "server"));
        ActivitySpec use = Orders.Sh("use", "cat reads.fq reads.fq > out", "out").Reads(url).On("alpha");

        await swarm["alpha"].RunAsync(Orders.Graph([], use));
        Assert.True(swarm["alpha"].Holds(Digest.Of("serverserver"u8)));
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => swarm["alpha"].SubmitAsync(
            Orders.Graph([], Orders.Sh("use", "true").Reads(url.Insert(6, "ann:hunter2@")))));
        Assert.Matches(@"ann:\*\*\*@.*FTP is anonymous", refusal.Message);

        string atAgent = Path.Combine((await swarm.AddAsync("ftp")).Options.Fabric.Root, url[6..]);
        Directory.CreateDirectory(Path.GetDirectoryName(atAgent)!);
        await File.WriteAllTextAsync(atAgent, "agent");
        await swarm["alpha"].RunAsync(Orders.Graph([], use));
        Assert.True(swarm["alpha"].Holds(Digest.Of("agentagent"u8)));
    }

    [RequiresTool("vsftpd", "nats-server")]
    public async Task The_local_agent_does_not_stand_in_for_a_server()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Aliases = ["(any)"] };
        LiveAgent local = await swarm.AddAsync("localhost");

        await local.RunAsync(
            Orders.Graph([], Orders.Sh("use", "cat x x > out", "out").Reads(host.UrlOf(_files.Write("x", "a")))));

        Assert.True(local.Holds(Digest.Of("aa"u8)));
    }

    [RequiresTool("vsftpd", "nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_activity_at_a_linked_site_gets_the_file()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files);
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["desk"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        string url = $"{host.UrlOf(_files.Write("x", "abc"))}#sha256={Digest.Of("abc"u8)}";
        CampaignGraph graph = Orders.Graph([], Orders.Sh("use", "cat x x > out", "out").Reads(url).On("site:hpc"));

        await lab.RunAsync(graph);

        Assert.Equal("abcabc", await lab.GetAsync($"{graph.Id}/use/out"));
    }

    [RequiresTool("vsftpd")]
    public async Task Names_and_bytes_arrive_as_they_are_whatever_address_the_server_announces()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files, "pasv_address=127.0.0.9");
        foreach (string name in new[] { "a", "a;b|c", "a b#é?", "%61", "a..b", "empty" })
        {
            string text = name == "empty" ? "" : $"{name}\r\n{new string('\n', 600_000)}";
            await _mover.FetchAsync(await MoveOfAsync(host.UrlOf(_files.Write(name, text)), ""));
            Assert.Equal(text, await File.ReadAllTextAsync(_files.Below("local")));
        }
    }

    [RequiresTool("vsftpd")]
    public async Task Requests_beyond_the_servers_limit_take_turns()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files, "max_per_ip=2");
        DataRef.Uri url = new("ftp", host.UrlOf(_files.Write("x", "abc"))[6..]);

        var all = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => _mover.ListAsync(url, default).AsTask()));

        Assert.All(all, files => Assert.Equal(3, files[0].SizeBytes));
    }

    [RequiresTool("vsftpd")]
    public async Task A_download_resumes_where_the_server_allows_it()
    {
        foreach ((string setting, string result) in new[] { ("", "ABCdef"), ("cmds_denied=REST", "abcdef") })
        {
            await using FtpHost host = await FtpHost.StartAsync(_files, setting);
            await _mover.FetchAsync(await MoveOfAsync(host.UrlOf(_files.Write("x", "abcdef")), "ABC"));
            Assert.Equal(result, await File.ReadAllTextAsync(_files.Below("local")));
        }
    }

    [RequiresTool("vsftpd")]
    public async Task A_file_that_changes_after_its_listing_is_not_accepted()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files);
        foreach (string changed in new[] { "uvwxyz", "abcd", "abcdefgh" })
        {
            MoveRequest move = await MoveOfAsync(host.UrlOf(_files.Write("x", "abcdef")), "abc");
            File.SetLastWriteTimeUtc(_files.Write("x", changed), DateTime.UnixEpoch.AddYears(40));
            SwarmException failure = await Assert.ThrowsAsync<SwarmException>(() => _mover.FetchAsync(move));
            Assert.Equal(ErrorCode.TransferFailed, failure.Code);
        }
    }

    [RequiresTool("vsftpd")]
    public async Task A_bad_reference_fails_with_its_cause()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files);
        foreach ((string url, ErrorCode code) in new[]
        {
            (host.UrlOf(_files.Below("none")), ErrorCode.InputMissing),
            (host.UrlOf(_files.Path), ErrorCode.InputMissing),
            (host.UrlOf("/x\r\nNOOP"), ErrorCode.BadReference),
            (host.UrlOf("/x").Insert(6, "ann:hunter2@"), ErrorCode.BadReference),
            ($"ftp://127.0.0.1:{LoopbackPort.Reserve()}/x", ErrorCode.PeerUnreachable),
        })
        {
            SwarmException failure = await Assert.ThrowsAsync<SwarmException>(() => _mover.ListAsync(url));
            Assert.True(failure.Code == code, failure.Message);
            Assert.DoesNotContain("hunter2", failure.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [Trait("Tier", "Full")]
    [InlineData("PASS", "530 The maximum number of clients is connected")]
    [InlineData("SIZE", "550 No such file")]
    public async Task An_error_of_only_some_connections_is_not_final(string command, string error)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        listener.Start();
        Task serving = ServeAsync();

        Assert.Equal(3, Assert.Single(await _mover.ListAsync($"ftp://{listener.LocalEndpoint}/x")).SizeBytes);
        await serving;

        async Task ServeAsync()
        {
            foreach (bool fails in new[] { true, true, false })
            {
                using TcpClient client = await listener.AcceptTcpClientAsync(limit.Token);
                using StreamReader requests = new(client.GetStream());
                await using StreamWriter replies = new(client.GetStream()) { AutoFlush = true, NewLine = "\r\n" };
                await replies.WriteLineAsync("220 Ready");
                while ((await requests.ReadLineAsync(limit.Token))?.Split(' ')[0] is { } verb)
                {
                    await replies.WriteLineAsync(fails && verb == command ? error
                        : verb switch { "USER" => "331 Go on", "SIZE" => "213 3", _ => "200 Done" });
                }
            }
        }
    }

    [RequiresTool("vsftpd", "nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_name_with_a_number_sign_stays_whole()
    {
        await using FtpHost host = await FtpHost.StartAsync(_files);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        _files.Write("7_1#2.cram", "a");

        await swarm["alpha"].RunAsync(Orders.Graph(
            [], Orders.Sh("use", "grep -H a *.cram > out", "out").Reads($"{host.UrlOf(_files.Path)}/7_1#2.cram")));

        Assert.True(swarm["alpha"].Holds(Digest.Of("7_1#2.cram:a\n"u8)));
    }

    private async Task<MoveRequest> MoveOfAsync(string url, string partial) =>
        Moves.Of(url, _files.Write("local", partial), [.. await _mover.ListAsync(url)]);
}
