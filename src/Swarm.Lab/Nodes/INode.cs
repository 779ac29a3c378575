using Swarm.Sdk;

namespace Swarm.Lab.Nodes;

/// <summary>Starts, faults and observes the agents of one host. Its calls travel as JSON.</summary>
internal interface INode
{
    /// <summary>The host's wall clock.</summary>
    Task<DateTimeOffset> GetTimeAsync();

    /// <summary>The host's load since the node started.</summary>
    Task<HostLoad> GetLoadAsync();

    /// <summary>The host's IP addresses, except loopback and link-local ones.</summary>
    Task<string[]> ListAddressesAsync();

    /// <summary>Opens a port until the next reset; null if the host does not have the address.</summary>
    Task<int?> ListenAsync(string address);

    /// <summary>Why the host cannot connect to such a port of another; null if it can.</summary>
    Task<string?> GetDialErrorAsync(string address, int port);

    /// <summary>Why the host cannot inject a fault, with a remedy; null if it can.</summary>
    Task<string?> GetRefusalReasonAsync(FaultKind kind);

    /// <summary>Creates an agent's folder.</summary>
    Task PrepareAsync(AgentLaunch launch);

    /// <summary>Fails with the remedy unless the nats-server that the agent would start runs on this host.</summary>
    Task CheckBrokerAsync(string agent);

    /// <summary>Runs <c>swarm</c> with an agent's home and network, and returns its output.</summary>
    Task<string> RunCommandAsync(string agent, string[] arguments, string? input);

    /// <summary>The files of the user that <c>swarm ca init</c> created in an agent's home.</summary>
    Task<Dictionary<string, byte[]>> ExportUserAsync(string agent);

    Task ImportUserAsync(string agent, Dictionary<string, byte[]> files);

    /// <summary>Starts an agent and waits until it is ready.</summary>
    Task StartAsync(string agent);

    /// <summary>Injects a fault, and returns for how long it has been in effect by then.</summary>
    Task<TimeSpan> InjectAsync(string agent, FaultSetup fault);

    /// <summary>How often an injected fault has been seen to take effect; 1 if it is a state that holds.</summary>
    Task<long> ObserveAsync(string agent, FaultSetup fault);

    Task UndoAsync(string agent, FaultSetup fault);

    /// <summary>Replaces an agent's <c>lab.losses</c> file.</summary>
    Task SetLinkRulesAsync(string agent, string rules);

    /// <summary>Submits an encoded campaign, with its bundled files by path.</summary>
    Task SubmitAsync(string agent, byte[] campaign, Dictionary<string, byte[]> files);

    /// <summary>The members, and the progress of the swarm's own campaigns of one name.</summary>
    Task<SwarmProgress> PollAsync(string agent, string name);

    /// <summary>An agent's counters over all its processes: <c>sent</c>, and those of its link rules.</summary>
    Task<Dictionary<string, long>> CountAsync(string agent);

    /// <summary>The changes so far of each campaign that an agent knows.</summary>
    Task<Dictionary<string, List<CampaignEvent>>> ReadHistoryAsync(string agent);

    /// <summary>The lines that an agent's jobs wrote of themselves.</summary>
    Task<string[]> ReadWitnessAsync(string agent);

    /// <summary>An agent's calls to its custom policy or its model since the last time.</summary>
    Task<TakenCalls> TakePolicyCallsAsync(string agent);

    /// <summary>The end of an agent's log.</summary>
    Task<string[]> ReadLogAsync(string agent);

    /// <summary>Ends all processes, which undoes all faults, and deletes the agents' folders.</summary>
    Task ResetAsync();
}
