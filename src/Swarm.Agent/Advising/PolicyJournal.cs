using System.Text.Json;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Model.Scheduling;

namespace Swarm.Agent.Advising;

/// <summary>Appends calls to the file of <c>lab.policyJournal</c>, where they outlast a kill of the agent.</summary>
internal sealed class PolicyJournal(AgentOptions options, ILogger<PolicyJournal> logger)
{
    internal void Add(PolicyCalls calls)
    {
        if (options.Lab.PolicyJournal is not { } path)
        {
            return;
        }

        try
        {
            File.AppendAllText(path, JsonSerializer.Serialize(calls, PolicyJson.Default.PolicyCalls) + "\n");
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            Log.JournalFailed(logger, refused.Message);
        }
    }
}
