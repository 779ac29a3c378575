using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>
/// Tracks the campaigns that are still running, in case the command that dispatched them is interrupted.
/// </summary>
internal sealed class OpenCampaigns(CommandContext context)
{
    private static readonly TimeSpan s_cancelTimeout = TimeSpan.FromSeconds(30);

    private readonly List<string> _open = [];

    /// <summary>Whether any campaign was accepted.</summary>
    internal bool HadAny { get; private set; }

    /// <summary>The campaign being submitted, whose acceptance is not yet known.</summary>
    internal string? Submitting { get; set; }

    /// <summary>The message for an interrupt when no campaign is running.</summary>
    internal string IdleMessage { get; set; } = "Interrupted; nothing was dispatched.";

    internal void Add(string id)
    {
        HadAny = true;
        Submitting = null;
        _open.Add(id);
    }

    internal void End(string id) => _open.Remove(id);

    /// <summary>Cancels the running campaigns, or prints how to reattach to them.</summary>
    internal async Task LeaveAsync(bool cancels)
    {
        using SwarmClient client = context.Connect();
        using CancellationTokenSource limit = new(s_cancelTimeout, context.Time);
        string[] left = Submitting is null ? [.. _open] : [.. _open, Submitting];
        foreach (string id in left)
        {
            context.Terminal.WriteMessage(cancels ? await CancelAsync(client, id, limit.Token) : Interrupted(id));
        }

        if (left.Length == 0)
        {
            context.Terminal.WriteMessage(IdleMessage);
        }
    }

    private async Task<string> CancelAsync(SwarmClient client, string id, CancellationToken cancellationToken)
    {
        try
        {
            return await client.CancelCampaignAsync(id, "interrupted", cancellationToken)
                ? $"Canceled campaign {id}." : $"Campaign {id} had ended before it could be canceled.";
        }
        catch (SwarmException unknown) when (unknown.Code == ErrorCode.UnknownCampaign)
        {
            // The agent may still be about to accept it.
            return $"Campaign {id} may have been accepted, and is not canceled.{NextSteps(id)}";
        }
    }

    /// <summary>The message that explains how to reattach to a running campaign.</summary>
    internal string Detached(string id) => $"Detached; the campaign keeps running.{NextSteps(id)}";

    // The agent may be unreachable, or may have lost the campaign.
    private string Interrupted(string id) =>
        (id == Submitting ? $"Campaign {id} may have been accepted." : "Detached; this does not cancel the campaign.")
        + NextSteps(id);

    private string NextSteps(string id) =>
        $"\n  watch it:  swarm campaign watch {id}{context.AgentFlag}"
        + $"\n  cancel it: swarm campaign cancel {id}{context.AgentFlag}";
}
