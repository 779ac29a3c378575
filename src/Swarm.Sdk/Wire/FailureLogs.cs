using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>The <see cref="StepLogs"/> of a failed activity.</summary>
/// <param name="Files">The logs, as if they were its outputs.</param>
/// <param name="Contents">Their bytes, which no agent stores under these digests.</param>
internal sealed record FailureLogs(DataPlaces Files, IReadOnlyDictionary<Digest, byte[]> Contents)
{
    /// <summary>Whether the agent that has them did not answer.</summary>
    internal bool AreUnavailable { get; private init; }

    /// <summary>Whether an activity has failed, and declares logs.</summary>
    internal static bool MayExistFor(ActivitySummary activity) =>
        activity is { State: ActivityState.Failed, Logs.Count: > 0 };

    /// <summary>Reads those of the last attempt; none if its agent does not answer.</summary>
    internal static async Task<FailureLogs> ReadAsync(
        SwarmClient client, string campaign, ActivitySummary activity, CancellationToken cancellationToken)
    {
        using MemoryStream error = new();
        bool areUnavailable = false;
        try
        {
            await foreach (LogPiece piece in client
                .LogsAsync(new LogQuery(campaign, $"@{activity.Index}"), cancellationToken)
                .Where(piece => piece.IsError).ConfigureAwait(false))
            {
                await error.WriteAsync(piece.Content, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (SwarmException)
        {
            areUnavailable = true;
        }

        List<OutputFile> files = [];
        Dictionary<Digest, byte[]> contents = [];
        foreach (string name in activity.Logs)
        {
            if (StepLogs.Read(name, error.GetBuffer().AsSpan(0, (int)error.Length)) is { } log)
            {
                files.Add(new OutputFile(name, log.Length, Digest.Of(log), false));
                contents[files[^1].Digest] = log;
            }
        }

        return new FailureLogs(new DataPlaces(files, []), contents) { AreUnavailable = areUnavailable };
    }
}
