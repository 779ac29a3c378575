using Swarm.Core.Messages;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>The mover that runs commands: its presets against real servers, and an operator's own command.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class CommandMoverTests : TestWithPrograms
{
    private const string Odd = "-a b;$(c)'%41#é:[x]";

    private static readonly DataOwner s_ann = new("ann", []);

    [RequiresTool(RequiresToolAttribute.Xrootd, "unshare", "nsenter", "ip")]
    public Task XRootD_with_a_login_works_as_other_storage() => CheckAsync("root", "Auth failed");

    [RequiresTool(RequiresToolAttribute.Rclone, "openssl")]
    public Task WebDAV_with_a_private_CA_works_as_other_storage() => CheckAsync("davs", "unknown authority");

    [RequiresTool("globus-gridftp-server", "gfal-copy", "openssl")]
    public Task GridFTP_works_as_other_storage() => CheckAsync("gsiftp");

    [RequiresTool(
        "nats-server", RequiresToolAttribute.Xrootd, RequiresToolAttribute.Rclone, "unshare", "nsenter", "ip")]
    public async Task A_campaign_reads_from_XRootD_and_writes_to_WebDAV_on_the_agent_that_has_the_tools()
    {
        await using StorageHost source = await StorageHost.StartAsync("root");
        await using StorageHost target = await StorageHost.StartAsync("dav");
        source.Write("-a b", "one ");
        source.Write("dir/sub/x", "two");
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        MoverOptions none = new() { Commands = [new() { Schemes = ["root", "dav"], Preset = "none" }] };
        swarm.Configure = options => options with
        {
            Movers = options.Name == "alpha" ? none : new()
            {
                Commands = [.. source.Options.Commands, .. target.Options.Commands],
                CommandCredentials = [.. source.Options.CommandCredentials, .. target.Options.CommandCredentials],
            },
        };
        await swarm.AddAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("copy");
        campaign.Step("copy")
            .Run("sh", "-c", "cat - \"$1\"/sub/x < \"$0\" > out", source.UrlOf("-a b"), source.UrlOf("dir"))
            .Reads(source.UrlOf("-a b"), source.UrlOf("dir")).Writes(target.UrlOf("-c d/out"));

        SwarmException refused = await Assert.ThrowsAnyAsync<SwarmException>(() => campaign.DispatchAsync(client));
        await swarm.AddAsync("beta");
        using CampaignRun run = await campaign.DispatchAsync(client);

        Assert.Contains("it has no command for root://", refused.Message, StringComparison.Ordinal);
        Assert.Empty((await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(run.Id))).RootCauseMessage);
        Assert.Equal("one two", target.Read("-c d/out"));
    }

    [RequiresTool(RequiresToolAttribute.Rclone)]
    public async Task A_login_serves_only_its_owners_and_a_sandboxed_user_only_its_prefix()
    {
        await using StorageHost host = await StorageHost.StartAsync("dav");
        host.Write("own/a", "a");
        host.Write("owner/a", "a");
        CommandCredentialOptions login =
            host.Options.CommandCredentials[0] with { Prefix = host.UrlOf("own"), Owners = ["ann"] };
        IDataMover mover = await MoverAsync(host.Options with { CommandCredentials = [login] }, "dav");
        IDataMover sandboxed = mover.ForOwner(new("ann", ["sandboxed"]));

        Assert.Single(await sandboxed.ListAsync(host.Ref("own/a")));
        Assert.Equal(ErrorCode.NotAllowed, (await FailureOf(sandboxed.ListAsync(host.Ref("owner/a")))).Code);
        Assert.Same(mover, mover.ForOwner(new("bob", [])));
        Assert.Equal(ErrorCode.PeerRefused, (await FailureOf(mover.ListAsync(host.Ref("own/a")))).Code);
    }

    [Fact]
    public async Task A_command_that_breaks_or_hangs_leaves_no_file_and_shows_no_secret()
    {
        string tool = _files.Write(
            "tape",
            """
            #!/bin/sh
            echo half > "$2"
            echo "bad token $TOKEN" >&2
            case $1 in */hangs) exec sleep 60 ;; esac
            exit 75
            """,
            executable: true);
        CommandOptions command = new()
        {
            Schemes = ["tape"],
            Get = [tool, "{url}", "{file}"],
            Put = [tool, "{file}", "{path}"],
            Rename = ["mv", "{path}", "{toPath}"],
            Remove = ["rm", "{path}"],
            MissingExitCode = 2,
            UnreachableExitCode = 75,
        };
        string secret = Moves.Private(_files.Write("secret", "s3cr3t"));
        MoverOptions options = new()
        {
            Commands = [command],
            CommandCredentials =
                [new() { Prefix = "tape:///", Owners = ["ann"], SecretVariable = "TOKEN", SecretFile = secret }],
        };
        IDataMover mover = (await MoverAsync(options, "tape", stallSeconds: 1)).ForOwner(s_ann);
        string old = _files.Write("shelf/a", "old");
        string local = _files.Below("shelf/b");

        SwarmException[] failures =
        [
            await FailureOf(mover.FetchAsync(Moves.Of("url:tape:///a", local))),
            await FailureOf(mover.SendAsync(Moves.Of($"url:tape://{old}", tool))),
            await FailureOf(mover.FetchAsync(Moves.Of("url:tape:///hangs", local))),
        ];

        Assert.All(failures, failure => Assert.Equal(Outage.SilentServer, failure.Outage));
        Assert.Contains("bad token ***", failures[0].Message, StringComparison.Ordinal);
        Assert.Equal([old], Directory.GetFileSystemEntries(_files.Below("shelf")));
        Assert.Equal("old", await File.ReadAllTextAsync(old));
    }

    [Fact]
    public async Task An_upload_to_Pelican_continues_after_an_interruption_and_replaces_nothing()
    {
        // Like Pelican's client, it exits with 1 for a missing file, an existing one and a missing token.
        string tool = _files.Write(
            "bin/pelican",
            """
            #!/bin/bash
            path=${*: -1}
            path=${path#osdf://}
            case $2 in
              stat) echo '{"Name":"d","Size":0,"ModTime":"2020-01-02T03:04:05Z","IsCollection":true}' ;;
              ls) echo "[$(find "$path" -type f -printf \
                '{"Name":"%p","Size":%s,"ModTime":"2020-01-02T03:04:05Z","IsCollection":false}\n' | paste -sd,)]" ;;
              get) cp "${3#osdf://}" "$4" ;;
              put) [ ! -e "$path" ] && [ -e "$0.token" ] && cp "$3" "$path" ;;
            esac
            """,
            executable: true);
        CommandOptions command = new() { Schemes = ["osdf"], Preset = "pelican", Paths = [_files.Below("bin")] };
        IDataMover mover = await MoverAsync(new MoverOptions { Commands = [command] }, "osdf");
        _files.Write("out/a", "a");
        _files.Write("out/b", "b");
        string sent = _files.Write("origin/a", "a");
        MoveRequest move =
            Moves.Of($"url:osdf://{_files.Below("origin")}", _files.Below("out"), new("a", 1), new("b", 1));

        Assert.Equal(ErrorCode.TransferFailed, (await FailureOf(mover.SendAsync(move))).Code);
        await File.WriteAllTextAsync($"{tool}.token", "");
        await mover.SendAsync(move);
        Assert.Equal("b", await File.ReadAllTextAsync(_files.Below("origin/b")));

        await File.WriteAllTextAsync(sent, "x");
        SwarmException refused = await FailureOf(mover.SendAsync(move));
        Assert.Contains("has other content", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_a_killed_download_has_left_is_never_an_input_and_is_deleted()
    {
        // The first try leaves its work folder behind, as it would if the agent were killed.
        string tool = _files.Write(
            "get",
            """
            #!/bin/sh
            cp "$1" "$2"
            mkdir "$0.tried" || exit 0
            cp -r "${2%/*}" "${2%/*}0"
            exit 1
            """,
            executable: true);
        CommandOptions command = new()
        {
            Schemes = ["tape"],
            Get = [tool, "{path}", "{file}"],
            List = ["find", "{path}", "-type", "f", "-printf", @"%s\t%T@\t%P\n"],
        };
        _files.Write("shelf/a", "a");
        await using TestNet net = new() { ExtraMovers = { await MoverAsync(new() { Commands = [command] }, "tape") } };
        TestSite site = net.Add("alpha");

        await site.Succeed(Orders.Single(
            Orders.Sh("use", "test \"$(ls -A shelf)\" = a").Reads($"url:tape://{_files.Below("shelf")}")));

        Assert.True(Directory.Exists($"{tool}.tried"));
        Assert.Empty(Directory.GetFileSystemEntries(site.Store.Folders.Partial));
    }

    [Theory]
    [InlineData("none", "new")]
    [InlineData(".swarm-partial-", "old")]
    [InlineData(".swarm-", null)]
    public async Task Storage_that_does_not_rename_over_a_file_never_loses_that(string failsFor, string? content)
    {
        string tool = _files.Write(
            "rename",
            $"""
            #!/bin/sh
            case $1 in */{failsFor}*) exit 1 ;; esac
            [ ! -e "$2" ] && mv "$1" "$2"
            """,
            executable: true);
        CommandOptions command = new()
        {
            Schemes = ["tape"],
            Get = ["cp", "{path}", "{file}"],
            Put = ["cp", "{file}", "{path}"],
            Rename = [tool, "{path}", "{toPath}"],
            Remove = ["rm", "{path}"],
            List = ["find", "{path}", "-type", "f", "-printf", @"%s\t%T@\t%P\n"],
        };
        IDataMover mover = await MoverAsync(new() { Commands = [command] }, "tape");
        string target = _files.Write("shelf/a", "old");

        Exception? failure = await Record.ExceptionAsync(
            async () => await mover.SendAsync(Moves.Of($"url:tape://{target}", _files.Write("a", "new"))));

        string left = Assert.Single(Directory.GetFiles(_files.Below("shelf")));
        Assert.Equal(content ?? "old", await File.ReadAllTextAsync(left));
        Assert.Equal(content == "new", failure is null);
        Assert.True(content is null ? failure!.Message.Contains(left, StringComparison.Ordinal) : left == target);
    }

    private static Task<SwarmException> FailureOf(Task call) => Assert.ThrowsAsync<SwarmException>(() => call);

    [RequiresTool(RequiresToolAttribute.Rclone)]
    public async Task An_upload_keeps_the_files_that_no_campaign_has_sent()
    {
        await using StorageHost host = await StorageHost.StartAsync("dav");
        await using TestNet net = new() { ExtraMovers = { await MoverAsync(host.Options, "dav") } };

        await KeptUploadTests.CheckAsync(net.Add("alpha"), $"{host.Data}/out", host.Ref("out"), others: 1);
    }

    [Fact]
    public async Task So_does_an_upload_with_a_command_that_cannot_list()
    {
        CommandOptions command = new()
        {
            Schemes = ["tape"],
            Get = ["cp", "{path}", "{file}"],
            Put = ["install", "-D", "{file}", "{path}"],
            MissingExitCode = 1,
        };
        await using TestNet net = new() { ExtraMovers = { await MoverAsync(new() { Commands = [command] }, "tape") } };
        string shelf = Path.GetDirectoryName(_files.Write("shelf/a", "by hand"))!;
        TestSite site = net.Add("alpha");

        foreach (string text in new[] { "first", "second" })
        {
            await site.Succeed(Orders.Single(
                Orders.Sh("make", $"printf {text} | tee a b", $"url:tape://{shelf}/a", $"url:tape://{shelf}/b")));
        }

        Assert.Equal(
            ["by hand", "second", "second"],
            Directory.GetFiles(shelf, "*", SearchOption.AllDirectories).Select(File.ReadAllText).Order());
    }

    [Fact]
    public async Task A_file_that_such_a_command_cannot_download_is_not_replaced()
    {
        CommandOptions command = new()
        {
            Schemes = ["tape"],
            Get = ["sh", "-c", "test -e \"$0\" && exit 1; exit 2", "{path}", "{file}"],
            Put = ["install", "-D", "{file}", "{path}"],
            MissingExitCode = 2,
        };
        await using TestNet net = new() { ExtraMovers = { await MoverAsync(new() { Commands = [command] }, "tape") } };
        string own = _files.Write("shelf/a", "by hand");

        ActivityOutcome.Failed failed =
            await net.Add("alpha").Fail(Orders.Single(Orders.Sh("make", "echo new > a", $"url:tape://{own}")));

        Assert.Contains("cannot be copied aside", failed.Message);
        Assert.Equal("by hand", await File.ReadAllTextAsync(own));
    }

    private async Task<IDataMover> MoverAsync(MoverOptions options, string scheme, int stallSeconds = 30)
    {
        MoverTools tools = new(_runner, TimeSpan.FromSeconds(stallSeconds), TimeProvider.System);
        return (await OfferedMovers.OfAsync(options, tools, CancellationToken.None))
            .Single(mover => mover.Schemes.Contains(scheme));
    }

    /// <param name="scheme">The scheme of the server.</param>
    /// <param name="refusal">What the tool says without the agent's credentials; null to leave that out.</param>
    private async Task CheckAsync(string scheme, string? refusal = null)
    {
        await using StorageHost host = await StorageHost.StartAsync(scheme);
        host.Write($"in/{Odd}", "one ");
        host.Write("in/deep/.2", "two ");
        host.Write("in/.swarm-partial-1", "half");
        host.Write("one", "1st");
        host.Write("out/got", "old");
        IDataMover mover = await MoverAsync(host.Options, scheme);
        await using TestNet net = new() { ExtraMovers = { mover } };
        TestSite site = net.Add("alpha");

        await site.Succeed(Order("cat in/-* in/deep/.2 > got; cp -r in made", "in", "out/got", "out/new/made"));
        Assert.Equal(("one two ", "one "), (host.Read("out/got"), host.Read($"out/new/made/{Odd}")));
        Assert.Empty(Directory.GetFiles(Path.Combine(host.Data, "out"), ".swarm-*", SearchOption.AllDirectories));

        // The cache holds while the size and the time do.
        await site.Succeed(Order("grep 1st one", "one"));
        host.Write("one", "2nd");
        await site.Succeed(Order("grep 1st one", "one"));
        await site.Succeed(Order("grep 2nd one", $"one#sha256={Digest.Of("2nd"u8)}"));
        host.Write("one", "3rd", year: 2021);
        await site.Succeed(Order("grep 3rd one", "one"));

        Assert.Contains("has the digest", (await site.Fail(Order("true", $"one#sha256={Digest.Of("x"u8)}"))).Message);
        ActivityOutcome.Failed missing = await site.Fail(Order("true", "absent"));
        Assert.Equal((ErrorCode.BadReference, null), (missing.Code, missing.Outage));

        SwarmException down = await FailureOf(mover.ForOwner(s_ann).ListAsync(host.Ref("one", host.DeadPort)));
        Assert.Equal((ErrorCode.PeerUnreachable, Outage.SilentServer), (down.Code, down.Outage));

        if (refusal is not null)
        {
            IDataMover stranger = await MoverAsync(host.Options with { CommandCredentials = [] }, scheme);
            SwarmException denied = await FailureOf(stranger.ForOwner(s_ann).ListAsync(host.Ref("one")));
            Assert.True(
                denied is { Code: ErrorCode.PeerRefused, Outage: null }
                && denied.Message.Contains(refusal, StringComparison.Ordinal),
                denied.Message);
        }

        // A file never replaces a folder, nor a folder a file.
        MoveRequest onFolder = Moves.Of(host.Ref("in"), _files.Write("file", "x")) with { MaxBytesPerSecond = 1 << 20 };
        await RefusesAsync(onFolder, "is a folder");
        await RefusesAsync(Moves.Of(host.Ref("one"), _files.Path, new RemoteFile("file", -1)), "is a file");
        await mover.ForOwner(s_ann).SendAsync(onFolder with { Remote = Moves.Place(host.Ref("slow")) });
        Assert.Equal(("two ", "x"), (host.Read("in/deep/.2"), host.Read("slow")));

        // An upload looks only into the folders that it writes to. No command could list this one.
        host.Write("shared/other*/a", "theirs");
        await mover.ForOwner(s_ann).SendAsync(Moves.Of(host.Ref("shared"), _files.Path, new RemoteFile("file", -1)));
        Assert.Equal(("x", "theirs"), (host.Read("shared/file"), host.Read("shared/other*/a")));

        async Task RefusesAsync(MoveRequest move, string reason)
        {
            string message = (await FailureOf(mover.ForOwner(s_ann).SendAsync(move))).Message;
            Assert.True(message.Contains(reason, StringComparison.Ordinal), message);
        }

        RunOrder Order(string line, string input, params string[] outputs) => Orders.Single(
            Orders.Sh("use", line, [.. outputs.Select(path => host.Ref(path))]).Reads(host.Ref(input))).By("ann");
    }
}
