using Swarm.Protocol;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>Submits a campaign with the record of how it was started.</summary>
internal static class LaunchRecorder
{
    // Every agent must keep the record when it writes a snapshot.
    private const int NeededProtocol = 12;

    /// <summary>The record; null for a program without parameters that <c>swarm</c> did not start.</summary>
    internal static LaunchRecord? RecordOf(LaunchRequest launch, ParameterSet? parameters) =>
        launch.CommandLine.Length == 0 && parameters is null ? null : new()
        {
            CommandLine = launch.CommandLine,
            Parameters = parameters?.Recorded ?? [],
            Sources = launch.Sources,
        };

    /// <summary>Submits the campaign, and returns the agent's warnings.</summary>
    internal static async Task<IReadOnlyList<string>> SubmitAsync(
        FrozenCampaign frozen, SwarmClient client, CancellationToken cancellationToken)
    {
        frozen = await StepLabels.FitAsync(frozen, client, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<string> warnings = await SendAsync(frozen, client, cancellationToken).ConfigureAwait(false);
        DispatchRecord.Write(frozen);
        return warnings;
    }

    private static async Task<IReadOnlyList<string>> SendAsync(
        FrozenCampaign frozen, SwarmClient client, CancellationToken cancellationToken)
    {
        if (frozen.Launch is null)
        {
            return await client.SubmitAsync(frozen, cancellationToken).ConfigureAwait(false);
        }

        bool canRecord = await CanRecordAsync(client, cancellationToken).ConfigureAwait(false);
        try
        {
            return await client.SubmitAsync(canRecord ? With(frozen, frozen.Launch) : frozen, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (SwarmException taken) when (taken.Code == ErrorCode.CampaignConflict && canRecord)
        {
            // Another command line or a new comment does not make it another campaign, so the first record stays.
            LaunchRecord? first = await TryReadAsync(client, frozen.Graph.Id.Text, cancellationToken)
                .ConfigureAwait(false);
            return await client.SubmitAsync(With(frozen, first), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A trigger's template with its record, if the swarm can store that. Its campaigns inherit it.</summary>
    internal static async Task<FrozenCampaign> RecordAsync(
        FrozenCampaign template, LaunchRecord launch, SwarmClient client, CancellationToken cancellationToken) =>
        await CanRecordAsync(client, cancellationToken).ConfigureAwait(false) ? With(template, launch) : template;

    /// <summary>How a campaign was started; null if that was not recorded, or the caller may not read it.</summary>
    internal static async Task<LaunchRecord?> ReadAsync(
        SwarmClient client, string campaign, CancellationToken cancellationToken)
    {
        Protocol.V1.ShowCampaignRequest request =
            new() { Campaign = campaign, Limit = 1, SkipPublished = -1, WithLaunch = true };
        Protocol.V1.ShowCampaignReply reply = await client.Connection
            .CallAsync((c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        return LaunchCodec.Decode(reply.Launch);
    }

    /// <summary>The command line of that record; empty if there is none.</summary>
    internal static async Task<string> CommandLineOfAsync(
        SwarmClient client, string campaign, CancellationToken cancellationToken) =>
        (await TryReadAsync(client, campaign, cancellationToken).ConfigureAwait(false))?.CommandLine ?? "";

    private static async Task<bool> CanRecordAsync(SwarmClient client, CancellationToken cancellationToken) =>
        (await client.Connection.BriefStatusAsync(cancellationToken).ConfigureAwait(false)).Protocol >= NeededProtocol;

    private static async Task<LaunchRecord?> TryReadAsync(
        SwarmClient client, string campaign, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(client, campaign, cancellationToken).ConfigureAwait(false);
        }
        catch (SwarmException)
        {
            // It may be deleted. The second submission gets the agent's reason.
            return null;
        }
    }

    private static FrozenCampaign With(FrozenCampaign frozen, LaunchRecord? launch)
    {
        CampaignGraph graph = frozen.Graph.WithLaunch(launch);
        return frozen with { Graph = graph, Bytes = CampaignBytes.Encode(graph) };
    }
}
