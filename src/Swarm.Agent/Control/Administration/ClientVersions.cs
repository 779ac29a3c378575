using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swarm.Protocol;

namespace Swarm.Agent.Control.Administration;

/// <summary>An agent serves the clients of its own release, of the previous one, and of later ones.</summary>
internal static class ClientVersions
{
    private const string FeatureNames = """
        activity-cancel activity-lists approvals archive automatic-limits checkpoints concurrency-limits copies
        data-set-triggers debugging dynamic-campaigns earlier-outputs environments failure-limits failure-patterns
        file-patterns forced-activities functions health history hooks input-mirrors keyed-items launch-records leases
        leftovers lost-submissions metadata open-campaigns optional-outputs ordered-gathers output-patterns pauses
        policies priorities provenance raised-walltimes read-only-inputs replication restart results-tree resume
        retention retry-policies s3-outputs single-starts sites standard-streams step-filters steps storage-commands
        strict-campaigns survivors trigger-retries trigger-updates triggers usage-samples wait-limits worker-groups
        writable-inputs
        """;

    private static readonly Version s_previous = new(0, 5);

    /// <summary>The names that a client of 0.5.0 looks for in an agent's status before it uses a feature.</summary>
    internal static string[] PreviousFeatures { get; } = FeatureNames.Split(' ', '\n');

    /// <summary>The refusal of a client that names an older release; null for any other.</summary>
    internal static Status? Refuse(HttpContext call) =>
        Version.TryParse(call.Request.Headers[WireProtocol.VersionMetadata], out Version? client) && client < s_previous
            ? new Status(
                StatusCode.FailedPrecondition,
                $"this client is of Swarm {client}, and the agent serves {s_previous} and later: install the agent's "
                + "release, and build the program again")
            : null;
}
