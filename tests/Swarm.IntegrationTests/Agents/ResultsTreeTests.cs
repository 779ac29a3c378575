using Swarm.Analysis.Client;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Pages;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Xunit;
using static Swarm.Sdk.StepFile;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A pipeline's results reach their places in the tree, and a rerun leaves no stale one unnoticed.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class ResultsTreeTests
{
    [RequiresTool("nats-server")]
    public async Task Saved_and_unread_outputs_appear_as_they_complete_and_those_of_other_runs_are_named()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        List<string> warnings = [];
        const string Odd = "it's a $(name)";

        CampaignRun first = await Build("bam", [Odd, "gone"]).DispatchAsync(client);
        ResultDownload download = new(client, folder.Below("out"), warnings.AddRange);
        Directory.CreateDirectory(folder.Below("out", "gone", "bam"));
        using (CancellationTokenSource stop = new())
        {
            Task following = download.FollowAsync(first.Id, stop.Token, stop.Token);
            await TempFolder.WaitForFileAsync(folder.Below("out", "gone", "bam", "x.bam"));
            await stop.CancelAsync();
            await following;
        }

        await client.ApproveAsync(first.Id, "gate");
        Assert.True((await first.Completion).Succeeded);
        await download.SaveAsync(first.Id, OutputScope.Final, default);
        Assert.Equal(["gone/bam/x.bam", $"{Odd}/bam/x.bam", "qc/qc.html", "report.txt"], Tree());
        Assert.Equal($"{Odd}\ngone\ncount\n", File.ReadAllText(folder.Below("out", "report.txt")));
        Assert.Empty(warnings);

        CampaignRun second = await Build("aligned", [Odd]).DispatchAsync(client);
        await client.ApproveAsync(second.Id, "gate");
        Assert.True((await second.Completion).Succeeded);
        await new ResultDownload(client, folder.Below("out"), warnings.AddRange)
            .SaveAsync(second.Id, OutputScope.Final, default);
        Assert.Equal(
            ["gone/bam/x.bam", $"{Odd}/aligned/x.bam", $"{Odd}/bam/x.bam", "qc/qc.html", "report.txt"], Tree());
        Assert.EndsWith($"not a result of this run: 'gone/bam/x.bam', '{Odd}/bam/x.bam'", Assert.Single(warnings));

        string[] Tree() =>
        [
            .. Directory.GetFiles(folder.Below("out"), "*", SearchOption.AllDirectories)
                .Where(path => Path.GetFileName(path) != ResultRecord.FileName)
                .Select(path => Path.GetRelativePath(folder.Below("out"), path)).Order(StringComparer.Ordinal),
        ];
    }

    [RequiresTool("nats-server")]
    public async Task Two_files_for_one_place_are_an_error_and_the_first_record_of_an_id_stays()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();

        foreach (string line in (string[])["swarm first", "swarm second"])
        {
            Campaign campaign = new("clash", "fixed") { Launch = new() { CommandLine = line } };
            campaign.Step("a").Bash("echo a > x.txt").WritesMatching("*.txt").SavesIn("all");
            campaign.Step("b").Bash("echo b > x.txt").WritesMatching("*.txt").SavesIn("all");
            Assert.True((await (await campaign.DispatchAsync(client)).Completion).Succeeded);
        }

        Assert.Equal("swarm first", (await LaunchRecorder.ReadAsync(client, "fixed", default))?.CommandLine);
        SwarmException clash = await Assert.ThrowsAsync<SwarmException>(
            () => client.SaveResultsAsync("fixed", folder.Below("out")));
        Assert.Contains("another has the same place", clash.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task No_download_replaces_an_input()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        folder.Write("a.fq", "acgt");
        folder.Write("same.fq", "same");
        Campaign campaign = new("inputs");
        Activity list = campaign.Step("list").Bash($"echo a > {Out("names")}");
        (UserFile reads, UserFile same) = (new(folder.Below("a.fq")), new(folder.Below("same.fq")));
        campaign.ForEachLine("each", list.Output["names"], (body, line) => body.Step("upper").Bash(
            $"tr a-z A-Z < {reads} | tee {Result($"{line[0]}.fq")} > {Result("b.fq")}"));
        campaign.Step("copy").Bash($"cat {same} > {Result("same.fq")}");
        CampaignRun run = await campaign.DispatchAsync(client);
        Assert.True((await run.Completion).Succeeded);

        SwarmException[] refusals =
        [
            await Assert.ThrowsAsync<SwarmException>(() => client.SaveResultsAsync(run.Id, folder.Below("."))),
            await Assert.ThrowsAsync<SwarmException>(
                () => new FlatDownload(client, run.Id, folder.Below(".")).FinishAsync(default)),
        ];

        Assert.All(refusals, refusal => Assert.StartsWith(
            $"1 result(s) were not saved, because they would replace inputs of the campaign: '{reads.Path}'.",
            refusal.Message));
        Assert.Equal(("acgt", "ACGT"), (File.ReadAllText(reads.Path), File.ReadAllText(folder.Below("b.fq"))));
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_without_steps_updates_its_input_and_the_old_one_is_kept()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        string model = folder.Write("train/model", "1");
        Campaign campaign = new("warm");
        campaign.Add(new ActivityDraft("train", "shell") { Arguments = ["sh", "-c", "cat old old > model"] })
            .Reads(new UserFile(model).As("old")).Writes("model");
        CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;
        List<string> warnings = [];

        await new ResultDownload(client, folder.Path, warnings.AddRange).SaveAsync(run.Id, OutputScope.Final, default);

        Assert.Equal("11", File.ReadAllText(model));
        Assert.Equal("1", File.ReadAllText(folder.Below(".swarm-old", run.Id, "train", "model")));
        Assert.StartsWith("moved 1 input(s) that results replace", Assert.Single(warnings));
    }

    [RequiresTool("nats-server")]
    public async Task A_file_that_is_read_in_place_has_one_version_in_a_campaign()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string genome = Path.Combine(swarm["alpha"].Options.Fabric.Root, "g.fa");
        await File.WriteAllTextAsync(genome, "old");
        Campaign campaign = new("versions") { Launch = new() { IsLocal = true } };
        campaign.Step("a").Bash($"cat {new UserFile(genome)} > {Out("x")}");
        campaign.Step("b").Bash($"grep new {new UserFile(genome)} > {Out("x")}");
        campaign.Noop("look").Reads(new UserFile(genome));
        CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;

        await File.WriteAllTextAsync(genome, "newer");
        await swarm["alpha"].Client.RetryCampaignAsync(new() { Campaign = run.Id });
        string refusal = (await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(run.Id))).RootCauseMessage;
        CampaignRun resumed = await campaign.Resume().DispatchAsync(client);

        Assert.Contains($"'{genome}' has changed since this campaign first read it", refusal);
        Assert.Empty(resumed.Warnings);
        Assert.True((await resumed.Completion).Succeeded);
        Assert.Equal("newer", swarm["alpha"].Read($"campaigns/{resumed.Id}/a/x"));
    }

    [RequiresTool("nats-server")]
    public async Task A_user_s_folder_is_sent_with_its_empty_folders()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        folder.Write("d/file", "x");
        Directory.CreateDirectory(folder.Below("d", "sub", "empty"));
        Directory.CreateDirectory(folder.Below("none"));
        Campaign campaign = new("folders");
        UserFile[] inputs = [new(folder.Below("d")), new(folder.Below("none"))];
        campaign.Step("list").Bash($"find {inputs} -printf '%y %p\\n' | LC_ALL=C sort > {Result("list")}");

        CampaignRun run = await campaign.DispatchAsync(client);
        Assert.True((await run.Completion).Succeeded);

        Assert.Equal(
            ["d in/d", "d in/d/sub", "d in/d/sub/empty", "d in/none", "f in/d/file"],
            File.ReadAllLines(Assert.Single(await run.SaveResultsAsync(folder.Below("out")))));
    }

    [RequiresTool("nats-server")]
    public async Task The_dashboard_lists_the_paths_that_a_download_saves()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("tree");
        Activity good = campaign.Step("align", "a").Bash($"touch {Result("a/bam/x.bam")}");
        campaign.Step("align", "b").Bash($"echo broken > {Log("b/align.log")}; false");
        campaign.Step("qc").Bash($"cp {good} {Out("qc.html")}");
        CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;
        CampaignView view = new(await client.ReadTraceAsync(run.Id, default), isLinked: true);

        DataModel page = await DataModel.ReadAsync(client, view, TimeProvider.System, default);

        Assert.Equal(["a/bam/x.bam", "qc/qc.html"], page.Results.Select(one => one.File.Path));
        Assert.Equal([("align-b", "b/align.log")], page.FailureLogs.Select(one => (one.Activity.Name, one.Path)));
    }

    private static Campaign Build(string subfolder, string[] samples)
    {
        Campaign campaign = new("tree");
        Activity[] aligned =
        [
            .. samples.Select(
                name => campaign.Step("align", name).Bash($"echo '{name}' > {Result($"{name}/{subfolder}/x.bam")}")),
        ];
        Activity qc = campaign.Step("qc").Bash($"echo count > {Out("n")}; touch {Out("qc.html")}");
        campaign.Step("report").Bash($"cat {aligned} {qc.Output["n"]} > {Result("report.txt")}")
            .After(campaign.Approval("gate"));
        return campaign;
    }
}
