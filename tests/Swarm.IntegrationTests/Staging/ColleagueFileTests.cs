using Swarm.Agent.Platform;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>What a sandboxed user may read and replace below an agent's root.</summary>
public sealed class ColleagueFileTests : IAsyncLifetime
{
    private static readonly CampaignOwner s_ann = new("ann", [CampaignOwner.Sandboxed]);
    private static readonly CampaignOwner s_bob = new("bob", [CampaignOwner.Sandboxed]);
    private static readonly CampaignOwner s_trusted = new("tom", [CampaignOwner.Founders]);
    private static readonly CampaignOwner s_operator = new("olga", [CampaignOwner.Operators]);

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _holder;
    private readonly TestSite _peer;

    public ColleagueFileTests()
    {
        _net.Allow = new([new(["*"]), new(["ann"]) { Data = ["anns-group"] }]);
        (_holder, _peer) = (_net.Add("alpha"), _net.Add("beta"));
        foreach (string path in "open/x closed/secret-name unlisted/x mixed/x mixed/private anns-group/x".Split(' '))
        {
            _holder.Write(path, path);
            SetMode(Path.GetDirectoryName(path)!, "755");
            SetMode(path, "444");
        }

        SetMode("", "755");
        SetMode("closed", "750");
        SetMode("unlisted", "711");
        SetMode("mixed/private", "640");
        SetMode("anns-group", "700");
        File.CreateSymbolicLink(Path.Combine(_holder.Root, "link"), "closed/secret-name");
        File.CreateSymbolicLink(Path.Combine(_holder.Root, "closed/secret-link"), "nowhere");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData("open", null)]
    [InlineData("unlisted/x", null)]
    [InlineData("mixed/x", null)]
    [InlineData("anns-group", null)]
    [InlineData("closed", "closed")]
    [InlineData("closed/secret-name", "closed")]
    [InlineData("link", "closed")]
    [InlineData("unlisted", "unlisted")]
    [InlineData("mixed", "mixed/private")]
    public async Task The_files_of_the_operator_are_read_as_their_modes_allow(string path, string? closed)
    {
        foreach (TestSite site in new[] { _holder, _peer })
        {
            ActivityOutcome outcome = await site.Start(Copy(s_ann, $"alpha://{path}", "got"));

            Assert.Equal(closed is null ? null : ErrorCode.NotAllowed, (outcome as ActivityOutcome.Failed)?.Code);
            Assert.Equal(closed is null, outcome is ActivityOutcome.Succeeded);
            if (outcome is ActivityOutcome.Failed refused)
            {
                Assert.Contains($"user ann may not read '{closed}', whose mode", refused.Message);
                Assert.DoesNotContain("secret-", refused.Message.Replace($"alpha://{path}", ""));
            }
        }
    }

    [Fact]
    public async Task The_rule_holds_for_absolute_paths_and_for_nobody_but_colleagues()
    {
        string path = Path.Combine(_holder.Root, "closed/secret-name");

        Assert.Equal(ErrorCode.NotAllowed, (await _holder.Fail(Copy(s_ann, $"file://{path}", "got"))).Code);
        Assert.Equal(ErrorCode.NotAllowed, (await _peer.Fail(Copy(s_ann, $"alpha://{path}", "got"))).Code);
        Assert.Equal(ErrorCode.NotAllowed, (await _peer.Fail(Copy(s_bob, "alpha://anns-group", "got"))).Code);
        await _peer.Succeed(Copy(s_trusted, $"alpha://{path}", "got"));
    }

    [Fact]
    public async Task A_published_file_is_its_owners_whatever_the_modes_and_an_operators_is_like_any_other()
    {
        await _holder.Succeed(Copy(s_bob, "alpha://open/x", "alpha://open/bobs"));
        await _holder.Succeed(Copy(s_trusted, "alpha://open/x", "alpha://open/toms"));
        await _holder.Succeed(Copy(s_operator, "alpha://open/x", "alpha://open/olgas"));
        await _holder.Succeed(Copy(s_ann, "alpha://open/x", "alpha://closed/anns"));
        foreach (string folder in "open/bobs open/toms open/olgas".Split(' '))
        {
            SetMode(folder, "755");
            SetMode($"{folder}/x", "444");
        }

        foreach (TestSite site in new[] { _holder, _peer })
        {
            Assert.Contains("another user", (await site.Fail(Copy(s_ann, "alpha://open/bobs", "got"))).Message);
            await site.Succeed(Copy(s_bob, "alpha://open/bobs", "got"));
            await site.Succeed(Copy(s_ann, "alpha://closed/anns", "got"));
            ActivityOutcome.Succeeded folder =
                Assert.IsType<ActivityOutcome.Succeeded>(await site.Start(Copy(s_ann, "alpha://open", "got")));

            Assert.Equal(["got/olgas/x", "got/x"], folder.Outputs.Files!.Select(file => file.Path));
            Assert.Contains("'alpha://open' is read without 2 files of other users", folder.Warning);
        }
    }

    [Theory]
    [InlineData("alpha://mixed/x", "alpha://open")]
    [InlineData("alpha://open/x", "alpha://open")]
    [InlineData("alpha://mixed/x", "alpha://link")]
    [InlineData("alpha://mixed/x", "alpha://bobs")]
    public async Task A_file_of_somebody_else_is_not_replaced(string from, string to)
    {
        await _holder.Succeed(Copy(s_bob, "alpha://open/x", "alpha://bobs"));

        ActivityOutcome.Failed refused = await _holder.Fail(Copy(s_ann, from, to));

        Assert.Equal(ErrorCode.NotAllowed, refused.Code);
        Assert.Contains("may replace only their own files", refused.Message);
        Assert.Equal(
            ["open/x", "mixed/x", "closed/secret-name", "open/x"],
            "open/x mixed/x link bobs/x".Split(' ').Select(_holder.Read));
    }

    [Fact]
    public async Task A_colleagues_file_stays_closed_to_another_when_the_operator_moves_it()
    {
        await _holder.Succeed(Copy(s_bob, "alpha://open/x", "alpha://results/bob"));
        Directory.Move(Path.Combine(_holder.Root, "results"), Path.Combine(_holder.Root, "moved"));
        SetMode("moved", "755");
        SetMode("moved/bob", "755");

        Assert.Equal(ErrorCode.NotAllowed, (await _holder.Fail(Copy(s_ann, "alpha://moved/bob/x", "got"))).Code);
        await _holder.Succeed(Copy(s_ann, "alpha://open/x", "got"));
    }

    [Theory]
    [InlineData("*", false)]
    [InlineData("@sandboxed", true)]
    public async Task A_trusted_users_file_is_closed_only_where_colleagues_are_expected(string allowed, bool isClosed)
    {
        _net.Allow = new([new(["@founder", "@operator", allowed])]);
        TestSite site = _net.Add("gamma");
        CampaignOwner[] users = [s_trusted, s_operator, CampaignOwner.Local, CampaignOwner.Anonymous];
        foreach (CampaignOwner user in users)
        {
            await site.Succeed(Copy(user, "alpha://open/x", $"gamma://of-{user.Name}"));
        }

        Assert.Equal([!isClosed, true, true, true], users.Select(user => IsOpen(site, $"of-{user.Name}/x")));
    }

    [Fact]
    public async Task A_trusted_users_file_stays_closed_to_a_colleague_when_the_operator_moves_it()
    {
        await _holder.Succeed(Copy(s_ann, "alpha://open/x", "got"));
        await _holder.Succeed(Copy(s_trusted, "alpha://open/x", "alpha://toms"));
        File.Move(Path.Combine(_holder.Root, "toms/x"), Path.Combine(_holder.Root, "open/moved"));

        Assert.Equal(ErrorCode.NotAllowed, (await _holder.Fail(Copy(s_ann, "alpha://open/moved", "got"))).Code);
    }

    [Fact]
    public async Task An_operators_equal_file_stays_open_when_a_trusted_user_publishes_at_its_path()
    {
        await _holder.Succeed(Copy(s_ann, "alpha://open/x", "got"));
        await _holder.Succeed(Copy(s_operator, "alpha://open/x", "alpha://both"));
        await _holder.Succeed(Copy(s_trusted, "alpha://open/x", "alpha://both"));

        Assert.True(IsOpen(_holder, "both/x"));
    }

    [Fact]
    public async Task An_earlier_file_is_closed_with_its_time_and_owner_and_its_other_links_stay_open()
    {
        await _holder.Succeed(Copy(s_trusted, "alpha://open/x", "alpha://toms"));
        await _holder.Succeed(Copy(s_trusted, "alpha://open/x", "alpha://replaced"));
        await _holder.Succeed(Copy(s_operator, "alpha://open/x", "alpha://olgas"));
        File.Delete(Path.Combine(_holder.Root, "replaced/x"));
        SetMode(_holder.Write("replaced/x", "by hand"), "644");
        string toms = FileCalls.RealPath(Path.Combine(_holder.Root, "toms/x"))!;
        Assert.True(FileCalls.TryLink(toms, Path.Combine(_holder.Root, "open/linked")));
        Assert.True(IsOpen(_holder, "toms/x"));
        FileStat before = FileCalls.Stat(toms, follow: false)!.Value;

        foreach (string path in "toms/x replaced/x olgas/x".Split(' '))
        {
            await _holder.Staging.EarlierModes.CloseAsync(
                FileCalls.RealPath(Path.Combine(_holder.Root, path))!, CancellationToken.None);
        }

        FileStat after = FileCalls.Stat(toms, follow: false)!.Value;
        Assert.Equal(
            [false, true, true, true],
            "toms/x replaced/x olgas/x open/linked".Split(' ').Select(path => IsOpen(_holder, path)));
        Assert.Equal(
            ("open/x", before.WrittenNanos, "tom"),
            (_holder.Read("toms/x"), after.WrittenNanos, _holder.Fabric.Owners.Find(toms, after)?.Name));
        Assert.Equal([toms], Directory.GetFiles(Path.GetDirectoryName(toms)!));
    }

    [Fact]
    public async Task A_closed_root_leaves_a_colleague_only_their_own_files()
    {
        await _holder.Succeed(Copy(s_ann, "alpha://open/x", "alpha://anns"));
        SetMode("", "700");

        Assert.Contains("the agent's root", (await _holder.Fail(Copy(s_ann, "alpha://open/x", "got"))).Message);
        await _holder.Succeed(Copy(s_ann, "alpha://anns", "got"));
    }

    [Fact]
    public async Task Own_files_and_those_of_an_opened_folder_are_replaced()
    {
        await _holder.Succeed(Copy(s_ann, "alpha://open/x", "alpha://new/deep"));
        await _holder.Succeed(Copy(s_ann, "alpha://mixed/x", "alpha://new/deep"));
        await _holder.Succeed(Copy(s_ann, "alpha://mixed/x", "alpha://anns-group"));

        Assert.Equal(("mixed/x", "mixed/x"), (_holder.Read("new/deep/x"), _holder.Read("anns-group/x")));
    }

    [RequiresTool("bwrap")]
    public async Task A_read_only_folder_is_not_mounted_whole_because_that_would_show_the_files_that_arrive_later()
    {
        Enumerable.Range(0, 100).ToList().ForEach(i => SetMode(_holder.Write($"open/{i}", $"{i}"), "444"));
        const string CountMountsAndFiles = "grep -c ' [^ ]*/open ' /proc/self/mountinfo > n; ls open | wc -l >> n";
        ActivityInput folder = ActivityInput.Of(DataRef.Parse("alpha://open")) with { IsReadOnly = true };
        ActivitySpec spec = Orders.Sh("read", CountMountsAndFiles, "n") with { Inputs = [folder] };

        async Task<Digest> RunAsync(CampaignOwner user) =>
            Assert.Single((await _holder.Succeed(Orders.Single(spec) with { Owner = user })).Files!).Digest;

        Assert.Equal(Digest.Of("0\n101\n"u8), await RunAsync(s_ann));
        Assert.Equal(Digest.Of("1\n101\n"u8), await RunAsync(s_operator));
    }

    // A transfer puts its input into the destination, which is a folder.
    private static RunOrder Copy(CampaignOwner user, string from, string to) =>
        Orders.Single(Orders.Spec("transfer", [], to).Reads(from)) with { Owner = user };

    private static bool IsOpen(TestSite site, string path) =>
        File.GetUnixFileMode(Path.Combine(site.Root, path)).HasFlag(UnixFileMode.OtherRead);

    private void SetMode(string path, string octal) =>
        File.SetUnixFileMode(Path.Combine(_holder.Root, path), (UnixFileMode)Convert.ToInt32(octal, 8));
}
