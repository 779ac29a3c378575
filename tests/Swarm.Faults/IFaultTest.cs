namespace Swarm.Faults;

/// <summary>A black-box test that injects a fault into real daemons and asserts on the outcome.</summary>
internal interface IFaultTest
{
    /// <summary>Its number in docs/design/testing.md.</summary>
    int Number { get; }

    /// <summary>Its name, as <c>--only</c> takes it.</summary>
    string Name { get; }

    /// <summary>A one-line description.</summary>
    string Description { get; }

    /// <summary>Why this machine or build cannot run the test, or null if it can.</summary>
    string? GetSkipReason();

    /// <summary>
    /// Runs the test with one seed until the swarm has recovered. The common invariants are checked afterwards.
    /// </summary>
    Task RunAsync(FaultRun run);
}
