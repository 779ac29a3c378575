namespace Swarm.Model;

/// <summary>What an activity has to do with a service (docs/design/services.md).</summary>
/// <param name="Name">The activity that is the service's process.</param>
/// <param name="Role">What this one is.</param>
/// <param name="Recovery">What happens when the process is lost.</param>
/// <param name="Previous">The last earlier call that may change the state; empty for none.</param>
internal sealed record ServiceUse(string Name, ServiceRole Role, ServiceRecovery Recovery, string Previous = "")
{
    /// <summary>The socket on which a service takes calls, in its working directory.</summary>
    internal const string Socket = ".swarm-service";

    /// <summary>The checkpoint of a replayable service.</summary>
    internal const string State = ".swarm-state";

    /// <summary>The variable that lets a service save its <see cref="State"/>.</summary>
    internal const string ReplayVariable = "SWARM_REPLAY";

    /// <summary>What precedes 1 and 2 in the names of the files with a call's standard output and error.</summary>
    internal const string Printed = ".swarm-printed-";

    /// <summary>The variable that makes a function host keep the function's result, and serve it.</summary>
    internal const string Variable = "SWARM_SERVICE";

    internal bool IsHost => Role == ServiceRole.Host;

    internal bool IsCall => Role is ServiceRole.Change or ServiceRole.Read;

    /// <summary>The activities that have made the state which a call sees.</summary>
    internal IEnumerable<string> Sources => !IsCall ? [] : Previous is "" ? [Name] : [Name, Previous];
}
