using System.Collections.Frozen;
using Microsoft.AspNetCore.Http;
using Swarm.Agent.Rpc;
using Api = Swarm.Protocol.V1.Control.ControlBase;

namespace Swarm.Agent.Control;

/// <summary>Confines a program that runs at this agent to the requests of a program, and to its campaign.</summary>
internal static class ProgramAccess
{
    internal const string Refusal = "a program that the swarm runs can only add steps to its campaign, and read them";

    private static readonly FrozenSet<string> s_methods = new[]
    {
        nameof(Api.AgentStatus), nameof(Api.ListAgents), nameof(Api.Put), nameof(Api.Append), nameof(Api.ReadProgram),
        nameof(Api.WatchCampaign), nameof(Api.ShowCampaign), nameof(Api.ShowActivity), nameof(Api.Locate),
        nameof(Api.Fetch), nameof(Api.FetchBatch), nameof(Api.FindMissingResults), nameof(Api.RetryCampaign),
    }.Select(name => $"/swarm.v1.Control/{name}").ToFrozenSet(StringComparer.Ordinal);

    internal static bool Admits(HttpContext call) => s_methods.Contains(call.MethodPath());

    /// <summary>Requires that a program selects its own campaign, by the whole id.</summary>
    /// <exception cref="SwarmException">It selects another.</exception>
    internal static void RequireCampaign(HttpContext call, string selector)
    {
        if (call.Program() is { } program && selector != program.Activity.Campaign.Text)
        {
            throw new SwarmException(ErrorCode.NotAllowed, Refusal);
        }
    }

    /// <summary>Requires that a program names data by its digest, or as an output of its own campaign.</summary>
    /// <exception cref="SwarmException">It names other data.</exception>
    internal static void RequireData(HttpContext call, params IEnumerable<string> references)
    {
        foreach (string reference in references.Where(one => one.Length > 0 && !Digest.TryParse(one, out _)))
        {
            RequireCampaign(call, reference.Contains("://", StringComparison.Ordinal) ? "" : reference.Split('/')[0]);
        }
    }
}
