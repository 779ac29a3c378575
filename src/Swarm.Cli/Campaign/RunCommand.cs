using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Cli.Pegasus;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Formats;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign run</c>: runs a campaign file and follows its campaigns to their end.</summary>
internal static class RunCommand
{
    private const string Mode = "run";

    /// <summary>The command's options.</summary>
    internal sealed record Options(
        FileInfo File, string? Id, bool CancelOnExit, WfFormatOptions Replay, IReadOnlyList<string> Arguments)
    {
        /// <summary>Whether result reuse is disabled.</summary>
        internal bool NoReuse { get; init; }

        /// <summary>The campaign to resume; null for none.</summary>
        internal string? Resume { get; init; }

        /// <summary>The campaign whose finished steps stand; null for none.</summary>
        internal string? Continues { get; init; }

        /// <summary>Whether the campaign is only planned.</summary>
        internal bool IsDryRun { get; init; }

        /// <summary>Whether the command ends once the campaign is accepted.</summary>
        internal bool IsDetached { get; init; }

        /// <summary>The folder that receives the final outputs; null for none.</summary>
        internal string? Results { get; init; }

        /// <summary>How a Pegasus workflow is imported.</summary>
        internal PegasusImport Pegasus { get; init; } = new();

        /// <summary>Warnings about the command line.</summary>
        internal IReadOnlyList<string> Warnings { get; init; } = [];
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = WorkflowFileImporter.CreateArgument();
        Option<string?> id = new("--id")
        {
            Description = "Campaign id; submitting the same campaign with the same id again runs it only once, or "
                + "continues it if its program was interrupted",
        };
        Option<bool> cancel = new("--cancel-on-exit")
        {
            Description = "Ctrl-C cancels the campaign instead of detaching",
        };
        Option<bool> fresh = new("--no-reuse")
        {
            Description = "Run every activity, even if a cached result exists",
        };
        Option<string?> resume = ResumeOption.Create();
        Option<string?> continues = ResumeOption.CreateContinue();
        Option<bool> dryRun =
            new("--dry-run") { Description = "Run nothing; with --resume or --continue, say what is kept" };
        Option<bool> detach = new("--detach")
        {
            Description = "Print the campaign's id and exit; a program that awaits its steps goes on in the swarm",
        };
        Option<string?> results = new("--results")
        {
            Description = "Save the results in DIR as they complete. An output that nothing reads and that has no "
                + "place of its own goes to DIR/ACTIVITY/; a file that a Pegasus job stages out goes to DIR/NAME",
            HelpName = "DIR",
        };
        ReplayOptions replay = new();
        PegasusFlags pegasus = new();
        Argument<string[]> arguments = ProgramArguments.Create();
        return binder.Bind(
            pegasus.AddTo(PipelineFlags.AddTo(new Command("run", "Run a campaign and follow it; Ctrl-C detaches")
            {
                file, id, resume, continues, results, dryRun, detach, cancel, fresh,
                replay.TimeScale, replay.SizeScale, replay.IgnoreNeeds, arguments,
            })),
            parsed =>
            {
                FileInfo named = parsed.GetRequiredValue(file);
                IReadOnlyList<string> warnings = ProgramArguments.NearMisses(parsed, arguments, named);
                return Checked(new Options(
                    CampaignLaunch.Checked(named, parsed.GetValue(id)),
                    parsed.GetValue(id),
                    parsed.GetValue(cancel),
                    replay.Read(parsed),
                    parsed.GetValue(arguments) ?? [])
                {
                    NoReuse = parsed.GetValue(fresh),
                    Resume = ResumeOption.Read(parsed, resume),
                    Continues = ResumeOption.Read(parsed, continues),
                    IsDryRun = parsed.GetValue(dryRun),
                    IsDetached = parsed.GetValue(detach),
                    Results = parsed.GetValue(results),
                    Pegasus = pegasus.Read(parsed, named, parsed.GetValue(arguments) ?? []),
                    Warnings = warnings,
                });
            },
            RunAsync,
            options => options.File,
            options => options is { IsDryRun: false, Continues: null } && ProgramFile.Is(options.File.Name)
                ? LaunchOf(options, []) : null);
    }

    internal static CampaignLaunch LaunchOf(Options options, IReadOnlyList<AgentAddress> agents)
    {
        string mode = options.IsDetached ? CampaignNotice.DetachMode : Mode;
        return CampaignLaunch.Of(options.File, mode, options.Id, options.Arguments, agents) with
        {
            NoReuse = options.NoReuse,
            Resume = options.Resume,
            Continues = options.Continues,
            Results = options.Results,
            ReadsInPlace = true,
        };
    }

    private static Options Checked(Options options) => options switch
    {
        { Resume: not null, NoReuse: true } =>
            throw new FormatException(
                "--resume reuses earlier results and --no-reuse forbids that. Use only one of them."),
        { Continues: not null } and ({ Resume: not null } or { NoReuse: true }) => throw new FormatException(
            "--continue keeps all finished steps. Leave out --resume and --no-reuse."),
        { Continues: not null } when !ProgramFile.Is(options.File.Name) =>
            throw new FormatException("--continue is for a C# program that awaits its steps. Use --resume."),
        { IsDetached: true, Results: not null } => throw new FormatException(
            "--detach does not wait for results. Leave out --results, and later run 'swarm data get CAMPAIGN DIR'."),
        { IsDetached: true, CancelOnExit: true } =>
            throw new FormatException("--detach leaves the campaign running. Leave out --cancel-on-exit."),
        { Results: { } folder } when folder.Length == 0 || folder.StartsWith('-') || File.Exists(folder) =>
            throw new FormatException($"--results needs a folder, and '{Printable.Of(folder)}' is not one."),
        _ => options,
    };

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage(options.Warnings);
        if (options.Continues is not null)
        {
            (Options? next, int code) = await ContinueCheck.RunAsync(options, context, cancellationToken);
            if (next is null)
            {
                return code;
            }

            options = next;
        }

        if (options.IsDryRun)
        {
            context.Terminal.WriteMessage("Dry run: nothing is submitted.");
            PlanCommand.Options plan = new(options.File, options.Replay, options.Arguments)
            {
                Pegasus = options.Pegasus,
                Resume = options.Resume,
                NoReuse = options.NoReuse,
                Results = options.Results,
            };
            return await PlanCommand.RunAsync(plan, context, cancellationToken);
        }

        if (options.Results is { } folder)
        {
            // Fail now, not after hours of work.
            Directory.CreateDirectory(folder);
        }

        UnfinishedCampaigns unfinished = new(context)
        {
            SavesWith = options.Results switch
            {
                null => null,
                { } flat when PegasusFile.IsWorkflow(options.File) => [flat, "--flat"],
                { } tree => [tree],
            },
        };
        try
        {
            return ManagedRuntime.IsPresent && WorkflowFileImporter.IsDocument(options.File)
                ? await RunDocumentAsync(options, unfinished, context, cancellationToken)
                : await RunProgramAsync(options, unfinished, context, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await unfinished.LeaveAsync(options.CancelOnExit);
            return ExitCode.Interrupted;
        }
        catch (SwarmException) when (unfinished.HasOpen)
        {
            await unfinished.LeaveAsync(cancels: false);
            throw;
        }
    }

    private static async Task<int> RunProgramAsync(
        Options options, UnfinishedCampaigns unfinished, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<AgentAddress> agents = context.LocateAll();
        CampaignLaunch launch = LaunchOf(options, agents);
        unfinished.IdleMessage = $"Interrupted; if '{options.File.Name}' was just sending a campaign, "
            + $"'swarm campaign list{context.AgentFlag}' shows whether it was accepted.";
        using SwarmClient client = SwarmClient.Connect(agents);
        client.Connection.OnNote = context.Terminal.WriteMessage;
        using CampaignProgram program = await CampaignProgram.StartAsync(launch, context, cancellationToken);
        Task pump = program.PumpAsync(cancellationToken);
        int code = ExitCode.Done;
        try
        {
            while (await program.NextAsync(cancellationToken) is { } received)
            {
                unfinished.Add(received.Notice);
                program.Output.BeginCampaign();
                if (options.Resume is not null && !received.Notice.IsResuming)
                {
                    context.Terminal.Warn(
                        [$"'{options.File.Name}' references an SDK that cannot resume, so everything runs; upgrade its "
                        + "Swarm.Sdk"]);
                }

                if (context.Pipeline.AreGiven && !received.Notice.ReadsLaunch)
                {
                    context.Terminal.Warn(
                        [$"'{options.File.Name}' references an SDK that ignores the options for pipelines; upgrade "
                        + "its Swarm.Sdk"]);
                }

                int end = await FollowAsync(
                    received.Notice, options, unfinished, client, null, program, context, cancellationToken);
                program.Output.Release();
                code = code == ExitCode.Done ? end : code;
            }

            await program.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await foreach (CampaignNotice notice in program.EndAsync())
            {
                unfinished.Add(notice);
            }

            throw;
        }

        await pump;
        if (unfinished.HasOpen && !options.IsDetached)
        {
            code = ProgramExitReporter.WithOpenCampaign(program.ExitCode, options.File, context);
            unfinished.WasRefused = code == ExitCode.Usage;

            // Ctrl-C also reaches the program, which may have exited before this command has noticed it.
            await unfinished.LeaveAsync(options.CancelOnExit && code == ExitCode.Interrupted);
            return code;
        }

        return !unfinished.HadAny
            ? ProgramExitReporter.WithoutCampaign(program, options.File, context)
            : CodeOf(code, program.ExitCode, options.File, context);
    }

    private static async Task<int> RunDocumentAsync(
        Options options, UnfinishedCampaigns unfinished, CommandContext context, CancellationToken cancellationToken)
    {
        WfFormatOptions replay = options.Replay with { Id = options.Id };
        options.Pegasus.Results = options.Results;
        FrozenCampaign frozen =
            await WorkflowFileImporter.ReadAsync(options.File, replay, options.Pegasus, context, cancellationToken);
        using SwarmClient client = context.Connect();
        if (options.Resume is { } earlier)
        {
            frozen = await CampaignResume.ApplyAsync(frozen, earlier, client, cancellationToken);
        }

        frozen = frozen with
        {
            Launch = new() { CommandLine = LaunchRequests.CommandLineOf(context.Pipeline) },
            Sources = [options.File.FullName],
        };
        string id = frozen.Graph.Id.Text;
        unfinished.Submitting = id;
        IReadOnlyList<string> warnings = await LaunchRecorder.SubmitAsync(frozen, client, cancellationToken);
        CampaignNotice notice = new(id, frozen.Graph.Name, "", 0) { Warnings = [.. frozen.Warnings, .. warnings] };
        unfinished.Add(notice);
        unfinished.IdleMessage = "Interrupted; the campaign had ended.";
        await using StageOut? stageOut = options.Results is { } folder && PegasusFile.IsWorkflow(options.File)
            ? new StageOut(client, id, frozen.Graph, folder, options.Pegasus.Outputs, null, cancellationToken) : null;
        return await FollowAsync(notice, options, unfinished, client, stageOut, null, context, cancellationToken);
    }

    private static async Task<int> FollowAsync(
        CampaignNotice notice,
        Options options,
        UnfinishedCampaigns unfinished,
        SwarmClient client,
        StageOut? stageOut,
        CampaignProgram? program,
        CommandContext context,
        CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage($"Campaign '{Printable.Of(notice.Name)}' is {notice.Id}."
            + (notice.ContinuesAfter > 0 ? " Its steps so far do not run again." : ""));
        context.Terminal.WriteMessage(notice.Bounds);
        context.Terminal.Warn(notice.Warnings);
        if (options.IsDetached)
        {
            context.Output.WriteEvent(
                new Report().Field("id", "", notice.Id).Field("name", "", notice.Name).WithQuiet(notice.Id), notice.Id);
            context.Terminal.WriteMessage(unfinished.Detached(notice.Id));
            return ExitCode.Done;
        }

        stageOut?.Terminal = context.Terminal;
        await using ResultSaver? saver = stageOut is null && options.Results is { } tree
            ? new ResultSaver(client, notice.Id, tree, context.Terminal, cancellationToken) : null;
        await using FunctionPrints? prints = notice.Functions != FunctionShare.None && context.Form == OutputForm.Table
            ? new FunctionPrints(client, context, notice.Id, cancellationToken) : null;
        CampaignFollower follower = new(client, context)
        {
            OnEnd = program is null ? null : program.Output.Hold,
            Prints = prints,
            HasProgram = notice.Writer != 0,
            IsTerse = notice.Functions == FunctionShare.All || notice.Writer != 0,
            OmitsValues = notice.Functions != FunctionShare.None && context.Form != OutputForm.Json,
        };
        Task<CampaignReport> FollowToEndAsync(CancellationToken token) =>
            follower.FollowAsync(notice.Id, notice.ContinuesAfter, token);
        CampaignReport? report = notice.Writer == 0 ? await FollowToEndAsync(cancellationToken)
            : await new ProgramWatch(client, notice).FollowAsync(FollowToEndAsync, program!.Exit, cancellationToken);
        if (report is null)
        {
            return ExitCode.Failed;
        }

        string idle = unfinished.IdleMessage;
        unfinished.IdleMessage = options.Results is null ? idle : unfinished.Unsaved(notice.Id);
        unfinished.End(notice.Id);
        CampaignOverview overview = new(client, context)
        {
            IsSummary = true,

            // The notice of an open campaign knows only its first steps.
            Functions = notice.Functions == FunctionShare.All
                && !report.Activities.All(one => one.Plugin is FunctionCalls.Plugin or Expansion.Plugin or "noop")
                && notice.Writer != 0 ? FunctionShare.Some : notice.Functions,
            SuggestsFetch = options.Results is null,
            CommandLine = LaunchRequests.CommandLineOf(context.Pipeline),
            FetchesFlat = PegasusFile.IsWorkflow(options.File),
        };
        if (context.Form == OutputForm.Table)
        {
            context.Output.Write(await overview.OfAsync(report, cancellationToken));
        }
        else
        {
            context.Output.WriteEvent(CampaignReports.Of(report, context.Time), "");
        }

        context.Terminal.Warn(await EarlierRuns.FindStalePublishedAsync(client, report.Summary, cancellationToken));
        if (options.Results is { } folder)
        {
            int saved = stageOut is not null ? await stageOut.FinishAsync(context.Terminal, cancellationToken)
                : await saver!.FinishAsync(cancellationToken);
            context.Terminal.WriteMessage(saved > 0
                ? $"Saved {saved} file(s) in {stageOut?.Folder ?? Path.GetFullPath(folder)}"
                : Data.GetCommand.NoResults(notice.Id, context));
        }

        unfinished.IdleMessage = idle;
        return await CampaignExitCode.ResolveAsync(report, client, cancellationToken);
    }

    /// <summary>
    /// The campaign's outcome takes precedence, but a program that fails after a successful campaign is still a
    /// failure.
    /// </summary>
    private static int CodeOf(int campaign, int program, FileInfo file, CommandContext context)
    {
        if (campaign != ExitCode.Done || program == ExitCode.Done)
        {
            return campaign;
        }

        context.Terminal.WriteMessage($"The campaign succeeded, but '{file.Name}' exited with {program}.");
        return ExitCode.Failed;
    }
}
