using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Formats;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign run</c>: runs a campaign file and follows what it dispatches to its end.</summary>
internal static class RunCommand
{
    private const string Mode = "run";

    /// <summary>What can be said on the command line.</summary>
    internal sealed record Options(
        FileInfo File, string? Id, bool CancelOnExit, double TimeScale, IReadOnlyList<string> Arguments)
    {
        /// <summary>Whether everything is run, also what is repeatable and was run before.</summary>
        internal bool NoReuse { get; init; }
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = new("FILE") { Description = CampaignDocument.Described };
        Option<string?> id = new("--id")
        {
            Description = "Fixes the campaign's id: the same id and body is the same run",
        };
        Option<bool> cancel = new("--cancel-on-exit")
        {
            Description = "Ctrl-C cancels the campaign instead of detaching",
        };
        Option<bool> fresh = new("--no-reuse")
        {
            Description = "Runs also what is repeatable and was run before",
        };
        Option<double> scale = ReplayOption.Create();
        Argument<string[]> arguments = ProgramArguments.Create();
        return binder.Bind(
            new Command("run", "Run a campaign and follow it; Ctrl-C detaches")
            {
                file, id, cancel, fresh, scale, arguments,
            },
            parsed => new Options(
                ProgramOrder.Checked(parsed.GetRequiredValue(file), parsed.GetValue(id)),
                parsed.GetValue(id),
                parsed.GetValue(cancel),
                parsed.GetValue(scale),
                parsed.GetValue(arguments) ?? [])
            { NoReuse = parsed.GetValue(fresh) },
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        OpenCampaigns open = new(context);
        try
        {
            return CampaignDocument.Is(options.File)
                ? await RunDocumentAsync(options, open, context, cancellationToken)
                : await RunProgramAsync(options, open, context, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await open.LeaveAsync(options.CancelOnExit);
            return ExitCode.Interrupted;
        }
    }

    private static async Task<int> RunProgramAsync(
        Options options, OpenCampaigns open, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<AgentAddress> agents = context.LocateAll();
        ProgramOrder order = ProgramOrder.Of(options.File, Mode, options.Id, options.Arguments, agents) with
        {
            NoReuse = options.NoReuse,
        };
        open.WhenNone = $"Interrupted; if '{options.File.Name}' was just sending a campaign, "
            + $"'swarm campaign list{context.AgentFlag}' shows whether it was accepted.";
        using SwarmClient client = SwarmClient.Connect(agents);
        using CampaignProgram program = CampaignProgram.Start(order, context);
        Task pump = program.PumpAsync(cancellationToken);
        int code = ExitCode.Done;
        try
        {
            while (await program.NextAsync(cancellationToken) is { } handed)
            {
                open.Add(handed.Notice.Id);
                int end = await FollowAsync(handed.Notice, open, client, context, cancellationToken);
                code = code == ExitCode.Done ? end : code;
            }

            await program.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await foreach (CampaignNotice notice in program.EndAsync())
            {
                open.Add(notice.Id);
            }

            throw;
        }

        await pump;
        return !open.HadAny
            ? ProgramEnd.WithoutCampaign(program.ExitCode, options.File, context)
            : CodeOf(code, program.ExitCode, options.File, context);
    }

    private static async Task<int> RunDocumentAsync(
        Options options, OpenCampaigns open, CommandContext context, CancellationToken cancellationToken)
    {
        WfFormatOptions replay = new() { Id = options.Id, TimeScale = options.TimeScale };
        Sdk.Campaign campaign = await CampaignDocument.ReadAsync(options.File, replay, context, cancellationToken);
        FrozenCampaign frozen = await campaign.FreezeAsync(cancellationToken);
        using SwarmClient client = context.Connect();
        string id = frozen.Graph.Id.Text;
        open.Sent = id;
        IReadOnlyList<string> warnings = await client.SubmitAsync(frozen, cancellationToken);
        open.Add(id);
        open.WhenNone = "Interrupted; the campaign had ended.";
        CampaignNotice notice = new(id, frozen.Graph.Name, "", 0) { Warnings = warnings };
        return await FollowAsync(notice, open, client, context, cancellationToken);
    }

    private static async Task<int> FollowAsync(
        CampaignNotice notice,
        OpenCampaigns open,
        SwarmClient client,
        CommandContext context,
        CancellationToken cancellationToken)
    {
        context.Terminal.Say($"Campaign '{Printable.Of(notice.Name)}' is {notice.Id}.");
        foreach (string warning in notice.Warnings)
        {
            context.Terminal.Say($"Warning: {Printable.Of(warning, 1000)}.");
        }

        CampaignReport report = await new Follower(client, context).FollowAsync(notice.Id, 0, cancellationToken);
        open.End(notice.Id);
        Write(report, context);
        return await CampaignEnd.JudgeAsync(report, client, cancellationToken);
    }

    /// <summary>The campaign's end decides; a program that stumbled after a good campaign is still a failure.</summary>
    private static int CodeOf(int campaign, int program, FileInfo file, CommandContext context)
    {
        if (campaign != ExitCode.Done || program == ExitCode.Done)
        {
            return campaign;
        }

        context.Terminal.Say($"The campaign ended well, but '{file.Name}' ended with {program}.");
        return ExitCode.Failed;
    }

    private static void Write(CampaignReport report, CommandContext context)
    {
        switch (context.Form)
        {
            case OutputForm.Json:
                context.Output.WriteEvent(CampaignReports.Of(report, context.Time), "");
                break;
            default:
                context.Output.Write(CampaignReports.Of(report, context.Time));
                break;
        }
    }
}
