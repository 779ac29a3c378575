using Swarm.IntegrationTests.Execution;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Xunit;
using static Swarm.Sdk.StepFile;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A download leaves the files that are right, and orders the times of all as they were made.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class ResavedResultTests : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly string[] s_chain = ["a.bam", "a.log", "a.bam.bai"];

    private readonly TempFolder _folder = new();
    private readonly List<string> _warnings = [];

    public void Dispose() => _folder.Dispose();

    [RequiresTool("nats-server")]
    public async Task A_result_is_newer_than_its_sources_whichever_files_are_written()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string run = await FinishAsync(client, Indexed());
        await SaveAsync(client, run);
        AssertOrdered("out");
        DateTime unrelated = TimeOf("other");

        foreach (string gone in s_chain)
        {
            File.Delete(Saved(gone));
            await SaveAsync(client, await FinishAsync(client, Indexed().Resume()));
            AssertOrdered("out");
        }

        // As if a host with another clock had saved it.
        File.SetLastWriteTimeUtc(Saved("a.bam"), unrelated.AddDays(1));
        await SaveAsync(client, run);
        AssertOrdered("out");
        Assert.Equal(unrelated, TimeOf("other"));

        await new FlatDownload(client, run, _folder.Below("flat")).FinishAsync(default);
        File.Delete(_folder.Below("flat", "a.bam"));
        await new FlatDownload(client, run, _folder.Below("flat")).FinishAsync(default);
        AssertOrdered("flat");
        Assert.Empty(_warnings);
    }

    [RequiresTool("nats-server")]
    public async Task The_times_are_in_order_before_the_last_pass()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await SaveAsync(client, await FinishAsync(client, Indexed()));
        File.Delete(Saved("a.bam"));
        CampaignRun run = await Indexed().Resume().DispatchAsync(client);

        await new ResultDownload(client, Saved(""), _warnings.AddRange).FollowAsync(run.Id, default, default);

        AssertOrdered("out");
    }

    [RequiresTool("nats-server")]
    public async Task The_unread_output_of_a_block_s_source_is_saved_before_the_last_pass()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("block");
        Activity list = campaign.Step("list").Bash($"echo a | tee {Out("notes")} > {Out("list")}");
        campaign.ForEachLine("each", list.Output["list"], (body, _) => body.Step("item").Bash($"true"));
        CampaignRun run = await campaign.DispatchAsync(client);

        await new ResultDownload(client, Saved(""), _warnings.AddRange).FollowAsync(run.Id, default, default);

        Assert.Equal("a\n", File.ReadAllText(Saved("list/notes")));
    }

    [RequiresTool("nats-server")]
    public async Task A_resume_leaves_equal_files_alone_and_replaces_edited_ones()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string[] names = [.. s_chain, "other"];
        await SaveAsync(client, await FinishAsync(client, Indexed()));
        DateTime[] times = [.. names.Select(TimeOf)];

        string second = await FinishAsync(client, Indexed().Resume());
        await SaveAsync(client, second);
        Assert.Equal(times, names.Select(TimeOf));
        Assert.All(ResultRecord.Peek(Saved("")), file => Assert.Equal(second, file.Run));
        Assert.Empty(_warnings);

        File.WriteAllText(Saved("other"), "e\n");
        File.SetLastWriteTimeUtc(Saved("other"), times[^1]);
        await SaveAsync(client, second);
        Assert.Equal("o\n", File.ReadAllText(Saved("other")));
        Assert.Equal("e\n", File.ReadAllText(Saved($".swarm-old/{second}/other")));
    }

    [RequiresTool("nats-server")]
    public async Task An_equal_file_with_another_mode_gets_that_of_a_new_download()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("modes");
        campaign.Step("make").Bash(
            $"echo 1 > {Result("secret")}; chmod 600 secret; echo 2 > {Result("tool")}; chmod +x tool");
        string run = await FinishAsync(client, campaign);
        await SaveAsync(client, run);
        (UnixFileMode runnable, DateTime time) = (File.GetUnixFileMode(Saved("tool")), TimeOf("secret"));
        await SaveAsync(client, run);
        Assert.Equal(time, TimeOf("secret"));

        File.SetUnixFileMode(Saved("secret"), OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        File.SetUnixFileMode(Saved("tool"), OwnerOnly);
        await SaveAsync(client, run);

        Assert.Equal(OwnerOnly, File.GetUnixFileMode(Saved("secret")));
        Assert.Equal(runnable, File.GetUnixFileMode(Saved("tool")));
        Assert.True(runnable.HasFlag(UnixFileMode.UserExecute));
        Assert.Empty(_warnings);
    }

    [RequiresTool("nats-server")]
    public async Task An_equal_file_that_another_run_records_meanwhile_gets_no_warning()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("twice");
        campaign.Step("make").Bash($"echo 1 > {Result("a")}");
        string run = await FinishAsync(client, campaign);
        await SaveAsync(client, run);
        ResultRecord other = new(new ResultFolder(Saved(""), "other"), TimeProvider.System);
        SavedResult line = ResultRecord.Peek(Saved(""))[0] with { Run = "other" };

        // The other run records the file again and again, so also after this one has.
        for (int round = 0; round < 20; round++)
        {
            Task saving = SaveAsync(client, run);
            while (!saving.IsCompleted)
            {
                await other.AddAsync([line], default);
                await client.SummaryOfAsync(run, default);
            }

            await saving;
        }

        Assert.Empty(_warnings);
    }

    // The step between them has no result.
    private static Campaign Indexed()
    {
        Campaign campaign = new("indexed");
        Activity bam = campaign.Step("bam")
            .Bash($"seq 1000000 > {Result("a.bam")}; echo 1 > {Result("a.log")}; touch -d '1 minute ago' a.bam");
        Activity count = campaign.Step("count").Bash($"wc -l < {bam.Output["a.bam"]} > {Out("n")}");
        campaign.Step("index").Bash($"cat {count} > {Result("a.bam.bai")}");
        campaign.Step("other").Bash($"echo o > {Result("other")}");
        return campaign;
    }

    private static async Task<string> FinishAsync(SwarmClient client, Campaign campaign)
    {
        CampaignRun run = await campaign.DispatchAsync(client);
        Assert.True((await run.Completion).Succeeded);
        return run.Id;
    }

    private void AssertOrdered(string folder)
    {
        FileInfo[] files = [.. s_chain.Select(name => new FileInfo(_folder.Below(folder, name)))];
        Assert.All(files, file => Assert.True(file.Exists));
        DateTime[] times = [.. files.Select(file => file.LastWriteTimeUtc)];
        Assert.Equal(times.Distinct().Order(), times);
    }

    private string Saved(string path) => _folder.Below("out", path);

    private DateTime TimeOf(string path) => File.GetLastWriteTimeUtc(Saved(path));

    private Task<IReadOnlyList<string>> SaveAsync(SwarmClient client, string run) =>
        new ResultDownload(client, Saved(""), _warnings.AddRange).SaveAsync(run, OutputScope.Final, default);
}
