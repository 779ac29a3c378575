using Swarm.Protocol;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>Submits a campaign with the record of how it was started.</summary>
internal static class LaunchRecorder
{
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

        try
        {
            return await client.SubmitAsync(With(frozen, frozen.Launch), cancellationToken).ConfigureAwait(false);
        }
        catch (SwarmException taken) when (taken.Code == ErrorCode.CampaignConflict)
        {
            // Another command line or a new comment does not make it another campaign, so the first record stays.
            LaunchRecord? first = await TryReadAsync(client, frozen.Graph.Id.Text, cancellationToken)
                .ConfigureAwait(false);
            return await client.SubmitAsync(With(frozen, first), cancellationToken).ConfigureAwait(false);
        }
    }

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

    /// <summary>A campaign with a record. The campaigns of a trigger inherit that of its template.</summary>
    internal static FrozenCampaign With(FrozenCampaign frozen, LaunchRecord? launch)
    {
        CampaignGraph graph = frozen.Graph.WithLaunch(launch);
        return frozen with { Graph = graph, Bytes = CampaignBytes.Encode(graph) };
    }
}
