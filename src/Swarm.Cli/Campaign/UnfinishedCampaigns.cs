using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>
/// Tracks the campaigns that are still running, in case the command that dispatched them is interrupted.
/// </summary>
internal sealed class UnfinishedCampaigns(CommandContext context)
{
    private static readonly TimeSpan s_cancelTimeout = TimeSpan.FromSeconds(30);

    // Ctrl-C must not wait long for an agent that is gone.
    private static readonly TimeSpan s_leaveTimeout = TimeSpan.FromSeconds(5);

    private readonly List<CampaignNotice> _left = [];
    private string? _first;

    /// <summary>Whether any campaign was accepted.</summary>
    internal bool HadAny => _first is not null;

    /// <summary>Whether one of them needs its program in order to end.</summary>
    internal bool HasOpen => _left.Exists(one => one.Writer != 0);

    /// <summary>The campaign being submitted, whose acceptance is not yet known.</summary>
    internal string? Submitting { get; set; }

    /// <summary>Whether the program has ended with a refusal, which it would get again.</summary>
    internal bool WasRefused { get; set; }

    /// <summary>The message for an interrupt when no campaign is running.</summary>
    internal string IdleMessage { get; set; } = "Interrupted; nothing was dispatched.";

    /// <summary>The arguments of <c>swarm data get</c> after the campaign; null if no results are saved.</summary>
    internal IReadOnlyList<string>? SavesWith { get; init; }

    internal void Add(CampaignNotice campaign)
    {
        Submitting = null;
        _first ??= campaign.Id;
        _left.Add(campaign);
    }

    internal void End(string id) => _left.RemoveAll(one => one.Id == id);

    /// <summary>Cancels the running campaigns, or prints how to go on with them. Their program has exited.</summary>
    internal async Task LeaveAsync(bool cancels)
    {
        using SwarmClient client = context.Connect();
        using CancellationTokenSource limit = new(s_cancelTimeout, context.Time);
        using CancellationTokenSource brief = new(s_leaveTimeout, context.Time);
        CampaignNotice[] left = Submitting is null ? [.. _left] : [.. _left, new(Submitting, "", "", 0)];
        foreach (CampaignNotice one in left)
        {
            context.Terminal.WriteMessage(
                cancels ? await CancelAsync(client, one, limit.Token)
                : one.Writer == 0 ? Interrupted(one.Id)
                : Describe(one.Id, await new ProgramWatch(client, one).LeaveAsync(brief.Token)));
            if (SavesWith is not null && one.Id != Submitting)
            {
                context.Terminal.WriteMessage(Unsaved(one.Id));
            }
        }

        if (left.Length == 0)
        {
            context.Terminal.WriteMessage(IdleMessage);
        }
    }

    private async Task<string> CancelAsync(
        SwarmClient client, CampaignNotice notice, CancellationToken cancellationToken)
    {
        string id = notice.Id;
        try
        {
            if (notice.Writer != 0)
            {
                await new ProgramWatch(client, notice).LeaveAsync(cancellationToken);
            }

            if (!await client.CancelCampaignAsync(id, "interrupted", cancellationToken))
            {
                return $"Campaign {id} had ended before it could be canceled.";
            }

            string[] stop = await CancelCommand.DescribeStopAsync(client, id, context, cancellationToken);
            return string.Join('\n', [$"Canceled campaign {id}.", .. stop]);
        }
        catch (SwarmException unknown) when (unknown.Code == ErrorCode.UnknownCampaign)
        {
            // The agent may still be about to accept it.
            return $"Campaign {id} may have been accepted, and is not canceled.{NextSteps(id)}";
        }
    }

    /// <summary>The message that explains how to get the results that the command has not saved.</summary>
    internal string Unsaved(string id) => "Interrupted before all results were saved. To save the rest: "
        + ShellWords.Join(["swarm", "data", "get", id, .. SavesWith ?? []]) + context.AgentFlag;

    /// <summary>The message that explains how to reattach to a running campaign.</summary>
    internal string Detached(string id) => $"Detached; the campaign keeps running.{NextSteps(id)}";

    // The agent may be unreachable, or may have lost the campaign.
    private string Interrupted(string id) =>
        (id == Submitting ? $"Campaign {id} may have been accepted." : "Detached; this does not cancel the campaign.")
        + NextSteps(id);

    private string Describe(string id, ProgramWatch.Standing standing)
    {
        string command = ResumeCommand.ToContinue(LaunchRequests.CommandLineOf(context.Pipeline), _first!);
        string resume = ResumeCommand.AfterEdit(LaunchRequests.CommandLineOf(context.Pipeline), id, context.AgentFlag);
        return standing switch
        {
            ProgramWatch.Standing.Closed => Interrupted(id),
            ProgramWatch.Standing.Taken => $"Campaign {id} stays open, and was last with another run of its program."
                + $"{NextSteps(id)}\n  take it over{ResumeCommand.NoteOn(command)}: {command}",
            _ => $"Campaign {id} stays open without its program; the steps so far still run."
                + $"\n  {(WasRefused ? "after a fix that keeps those" : "continue it")}"
                + $"{ResumeCommand.NoteOn(command)}: {command}"
                + (WasRefused ? $"\n  after any other fix: {resume}" : "")
                + $"\n  cancel it:   swarm campaign cancel {id}{context.AgentFlag}",
        };
    }

    private string NextSteps(string id) =>
        $"\n  watch it:  swarm campaign watch {id}{context.AgentFlag}"
        + $"\n  cancel it: swarm campaign cancel {id}{context.AgentFlag}";
}
