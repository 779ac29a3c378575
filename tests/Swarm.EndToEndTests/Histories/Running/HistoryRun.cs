using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.TestCampaign;
using Xunit;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Plays one history on new daemons and in the reference, until they differ.</summary>
internal sealed class HistoryRun
{
    private const string Founder = Round.Founder;

    private static readonly TimeSpan s_roundTimeout = TimeSpan.FromSeconds(240);

    private readonly TestSwarm _swarm;
    private readonly HistoryAgents _agents;
    private readonly CampaignFiles _files;
    private readonly PlainFolders _plain;
    private readonly ReuseRules _rules = new();
    private readonly List<Witness> _earlierRuns = [];
    private readonly List<Witness> _approvals = [];
    private readonly List<string> _messages = [];
    private readonly List<string> _edits = [];
    private readonly HashSet<string> _interrupted = [];

    // The round that submitted the current campaign, and its number.
    private Round _submitted = new();
    private int _submission;

    // Whether this round's retry found lost results.
    private bool _hasRemade;

    private HistoryRun(TestSwarm swarm, HistoryAgents agents, TestPrograms programs)
    {
        _swarm = swarm;
        _agents = agents;
        _files = new CampaignFiles(swarm.Home, programs);
        _plain = new PlainFolders(swarm.Home.File("reference"));
    }

    private string Campaign => $"round{_submission}";

    private string Published => Path.Combine(_agents.Root, _submitted.FolderOf(_submission));

    /// <param name="logs">Receives the agents' logs if there is a mismatch.</param>
    internal static async Task<IReadOnlyList<Mismatch>> RunAsync(
        IReadOnlyList<Part> parts, TestPrograms programs, ITestOutputHelper? logs)
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, null);
        await using TestSwarm site = await TestSwarm.StartAsync(programs, null);
        await using HistoryAgents agents = new(swarm, site);
        IReadOnlyList<Mismatch> mismatches = await new HistoryRun(swarm, agents, programs).PlayAsync(parts);
        await CampaignFiles.SetModesAsync("u+w", swarm.Home.Folder);
        await CampaignFiles.SetModesAsync("u+w", site.Home.Folder);
        if (mismatches.Count > 0 && logs is not null)
        {
            swarm.WriteLogs(logs);
            site.WriteLogs(logs);
        }

        return mismatches;
    }

    private async Task<IReadOnlyList<Mismatch>> PlayAsync(IReadOnlyList<Part> parts)
    {
        IReadOnlyList<Round> rounds = HistoryDraft.Of(parts, _files.Tool).Rounds;
        await _agents.StartAsync(rounds);
        foreach (string pause in rounds[0].HarmsDuring.Keys)
        {
            Mark(_files.Outside, $"{pause}.hold", true);
        }

        foreach ((int index, Round round) in rounds.Index())
        {
            Mismatch[] found;
            try
            {
                found = [.. await (round.Moves.IsEmpty ? CompareAsync(round, index + 1) : CompareProgramAsync(round))];
            }
            catch (TimeoutException late)
            {
                found = [new Mismatch("hang", late.Message)];
            }
            catch (Exception failure) when (failure is SwarmException or Xunit.Sdk.XunitException)
            {
                found = [new Mismatch("error", failure.Message)];
            }

            if (found.Length > 0)
            {
                return [.. found.Select(mismatch => mismatch with { Round = index + 1 })];
            }
        }

        return [];
    }

    private async Task<IEnumerable<Mismatch>> CompareProgramAsync(Round round)
    {
        await using ProgramRun run = new(_swarm, _agents, _files, round);
        return await run.CompareAsync();
    }

    private async Task<IEnumerable<Mismatch>> CompareAsync(Round round, int number)
    {
        foreach (Harm harm in round.HarmsBefore)
        {
            await HarmAsync(harm);
        }

        string[] lostBefore = [.. _agents.Lost];
        _hasRemade = false;
        _approvals.Clear();
        _interrupted.Clear();
        string results = _swarm.Home.File($"results/{round.FolderOf(number)}");
        if (round.EditsResult && FileTree.Read(results).Files.FirstOrDefault() is { } edited)
        {
            _edits.Add($"edited before round {number}");
            File.AppendAllText(Path.Combine(results, edited), _edits[^1]);
        }

        CommandResult command = await RunCommandAsync(round, number, results);
        if (await ShowAsync() is not { } report)
        {
            return [new Mismatch("refused", command.Error)];
        }

        Witness[] runs = [.. Witness.Take(_files.Outside), .. _approvals];
        _messages.Add(command.Error);
        bool hasCompletedRun = round.Verb is Verb.Run or Verb.Resume
            && report.Summary.State == ActivityState.Completed;
        Observation actual = new(
            command, report, await _swarm.JsonAsync("campaign", "analyze", Campaign), runs, FileTree.Read(results),
            FileTree.Read(Published), _agents.Lost, hasCompletedRun ? string.Join('\n', _messages) : null)
        {
            Remade = round.Verb == Verb.Retry ? lostBefore : [],
        };

        // An agent that comes back loses the work of the moment, and one that does not also its outputs,
        // unless they have copies. Neither those nor a retirement replace its cache of repeatable results.
        _earlierRuns.AddRange(runs);
        HashSet<string> harmed =
        [
            .. runs.Where(run => _interrupted.Contains(run.Agent)).Select(run => run.Activity),
            .. _earlierRuns.Where(run => _agents.Lost.Contains(run.Agent)).Select(run => run.Activity)
                .Except(Copied().Where(step => !step.IsRepeatable).Select(step => step.Name)),
            .. _earlierRuns.Where(run => _agents.Retired.Contains(run.Agent)).Select(run => run.Activity)
                .Where(IsRepeatable),
            .. _agents.Lost,
        ];
        Round effective = round with { Steps = _submitted.Steps, Files = _submitted.Files };
        ReferenceRound reference = new(effective, _rules, _plain, harmed) { RemakesResults = _hasRemade };
        return new RoundChecks(await reference.RunAsync(), actual).All().Concat(LostEdits(results));
    }

    private IEnumerable<Mismatch> LostEdits(string results) => _edits
        .Where(edit => !Directory.EnumerateFiles(results, "*", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file).Contains(edit, StringComparison.Ordinal)))
        .Select(edit => new Mismatch("edit", $"the result that was {edit} is gone"));

    // In a block, the name of the step is one part of the activity's name.
    private bool IsRepeatable(string activity) =>
        _submitted.AllSteps.Any(step => step.IsRepeatable && activity.Split('.').Contains(step.Name));

    private IEnumerable<Step> Copied() => _submitted.Steps.Where(step => step.Copies > 1);

    private async Task HarmAsync(Harm harm)
    {
        if (harm == Harm.Lose && Copied().Any())
        {
            await WaitForCopiesAsync();
        }

        string victim = await _agents.HarmAsync(harm);
        if (harm != Harm.Retire)
        {
            _interrupted.Add(victim);
        }
    }

    // After an earlier loss, the swarm has to restore the count first.
    private async Task WaitForCopiesAsync()
    {
        List<string> completed = await _swarm.Queries.QueryAsync(Founder, (client, ct) => client
            .ListActivitiesAsync(Campaign, new ActivityFilter { Outputs = OutputScope.All }, ct)
            .Select(row => row.Name).ToListAsync(ct).AsTask());
        foreach (Step step in Copied().IntersectBy(completed, step => step.Name))
        {
            await Until.HoldsAsync(
                async () =>
                {
                    DataPlaces places = await _swarm.Queries.QueryAsync(
                        Founder, (client, ct) => client.LocateAsync($"{Campaign}/{step.Name}", ct));
                    return places.Files.All(
                        file => places.Locations.Count(place => place.Digest == file.Digest) >= step.Copies);
                },
                s_roundTimeout,
                $"{step.Copies} agents hold the outputs of {step.Name}");
        }
    }

    private async Task<CommandResult> RunCommandAsync(Round round, int number, string results)
    {
        string[] resume = round.Verb == Verb.Resume ? ["--resume", Campaign] : [];
        if (round.Verb != Verb.Retry)
        {
            (_submitted, _submission) = (round, number);
            await _files.WriteProtectedAsync(round, _agents.Root);
        }

        KeyValuePair<string, string?>[] variables = _files.Write(round, $"{Founder}://{round.FolderOf(number)}");
        Mark(_files.Outside, "broken", round.IsBroken);
        Mark(_plain.Outside, "broken", round.IsBroken);
        Mark(Published, Round.BlockedFolder, round.IsBroken);
        if (round.Verb is Verb.Run or Verb.Resume)
        {
            string[] run = ["campaign", "run", _files.Campaign, "--id", Campaign, "--results", results, .. resume];
            return await FollowAsync(round, run, variables);
        }

        CommandResult started = round.Verb == Verb.Trigger
            ? await FireAsync(round, variables)
            : await _swarm.RunAsync("campaign", "retry", Campaign, "--output", "json");
        if (started.ExitCode != 0)
        {
            return started;
        }

        _hasRemade = round.Verb == Verb.Retry && _agents.Lost.Count > 0
            && started.Json.GetProperty("lost").GetInt32() > 0;
        CommandResult watched = await FollowAsync(round, ["campaign", "watch", Campaign], []);
        CommandResult saved = await _swarm.RunAsync("data", "get", Campaign, results);
        bool hasNothingToSave = saved.Error.Contains("no final outputs", StringComparison.OrdinalIgnoreCase);
        return new CommandResult(
            saved.ExitCode == 0 || hasNothingToSave ? watched.ExitCode : saved.ExitCode,
            $"{watched.Output}\n{saved.Output}",
            $"{watched.Error}\n{saved.Error}");
    }

    // The id of the trigger's campaign begins with the trigger's name, so that name selects it.
    private async Task<CommandResult> FireAsync(Round round, KeyValuePair<string, string?>[] variables)
    {
        string inbox = $"inbox{_submission}";
        new FileTree(round.Files).At(StepInput.TriggerFile.Path).Write(Path.Combine(_agents.Root, inbox, "new"));
        await using ChildProgram program = _swarm.Home.Start(
            [
                "trigger", "add", Campaign, _files.Campaign, "--watch", $"{Founder}://{inbox}", "--existing",
                "--settle", "100ms", "--agent", Founder,
            ],
            variables);
        CommandResult added = await program.WaitAsync(s_roundTimeout);
        if (added.ExitCode == 0)
        {
            await _swarm.WaitUntilKnownAsync(Campaign, Founder);
        }

        return added;
    }

    // Decides approvals and harms agents while the command runs.
    private async Task<CommandResult> FollowAsync(
        Round round, string[] arguments, KeyValuePair<string, string?>[] variables)
    {
        await using ChildProgram program = _swarm.Home.Start([.. arguments, "--agent", Founder], variables);
        bool hasApprovals = round.AllSteps.Any(step => step.Kind == StepKind.Approval);
        try
        {
            await Until.HoldsAsync(
                async () =>
                {
                    await HarmAtPausesAsync(round);
                    if (hasApprovals)
                    {
                        await DecideApprovalsAsync(round);
                    }

                    return program.HasExited;
                },
                s_roundTimeout,
                "the command ends");
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{late.Message}\n{string.Join('\n', program.Error.TakeLast(10))}", late);
        }

        return await program.WaitAsync(TestHome.CommandTimeout);
    }

    private async Task HarmAtPausesAsync(Round round)
    {
        foreach ((string pause, Harm harm) in round.HarmsDuring)
        {
            string path = Path.Combine(_files.Outside, pause);
            if (File.Exists($"{path}.hold") && File.Exists($"{path}.reached"))
            {
                await HarmAsync(harm);
                File.Delete($"{path}.hold");
            }
        }
    }

    private async Task DecideApprovalsAsync(Round round)
    {
        foreach (ActivitySummary row in (await ShowAsync())?.Activities ?? [])
        {
            if (row is { Code: ErrorCode.AwaitsApproval, State: ActivityState.Created }
                && await TryDecideAsync(round, row.Name))
            {
                _approvals.Add(new Witness(row.Name, "", ""));
            }
        }
    }

    private async Task<bool> TryDecideAsync(Round round, string approval)
    {
        try
        {
            return await _swarm.Queries.QueryAsync(Founder, (client, ct) => round.Rejects(approval)
                ? client.RejectAsync(Campaign, approval, "", ct) : client.ApproveAsync(Campaign, approval, "", ct));
        }
        catch (SwarmException early) when (early.Message.Contains("decision yet", StringComparison.Ordinal))
        {
            // What it waited for is being made again.
            return false;
        }
    }

    // Null until the campaign has been accepted.
    private async Task<CampaignReport?> ShowAsync()
    {
        try
        {
            return await _swarm.Queries.QueryAsync(
                Founder, (client, ct) => client.ShowCampaignAsync(Campaign, null, ct));
        }
        catch (SwarmException unknown) when (ExitCode.Of(unknown) == ExitCode.NotFound)
        {
            return null;
        }
    }

    private static void Mark(string folder, string name, bool exists)
    {
        string path = Path.Combine(Directory.CreateDirectory(folder).FullName, name);
        if (exists)
        {
            File.WriteAllText(path, "");
        }
        else if (File.Exists(path))
        {
            File.Delete(path);
        }
    }
}
