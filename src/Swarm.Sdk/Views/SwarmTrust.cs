namespace Swarm.Sdk.Views;

/// <summary>Whom an agent trusts.</summary>
/// <param name="List">Its signed trust list.</param>
/// <param name="Holders">Members that have the list that it was offered.</param>
/// <param name="AgentKeys">The digests of the agents' keys, by name; empty before protocol 22.</param>
internal sealed record SwarmTrust(
    string List, IReadOnlyList<string> Holders, IReadOnlyDictionary<string, string> AgentKeys);
