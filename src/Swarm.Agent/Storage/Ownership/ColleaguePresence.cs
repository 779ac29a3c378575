using Swarm.Agent.Platform;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Storage.Ownership;

/// <summary>
/// Knows whether this agent's swarm has <see cref="CampaignOwner.IsConfined"/> users. Without them, closing a file to
/// others would cost a copy and protect nothing.
/// </summary>
internal sealed class ColleaguePresence(AgentFolders folders, AllowPolicy allow)
{
    private readonly bool _isGroupAllowed =
        allow.Rules.Any(rule => rule.Owners.Contains($"{AllowRule.GroupPrefix}{CampaignOwner.Sandboxed}"));

    private volatile bool _hasMet = File.Exists(MarkOf(folders));

    /// <summary>Whether this agent has met one.</summary>
    internal bool HasMet => _hasMet;

    /// <summary>Whether it has, or an invitation could bring one at any time.</summary>
    internal bool IsExpected => _hasMet || _isGroupAllowed;

    /// <summary>Notes that there is one, also for later processes.</summary>
    internal void Note()
    {
        if (_hasMet)
        {
            return;
        }

        _hasMet = true;
        try
        {
            DurableFile.Put(MarkOf(folders), [], overwrite: true);
        }
        catch (IOException)
        {
            // A full disk must not stop reads. The next process finds out again, from the log or from a request.
        }
    }

    private static string MarkOf(AgentFolders folders) => Path.Combine(folders.Owners, "colleagues");
}
