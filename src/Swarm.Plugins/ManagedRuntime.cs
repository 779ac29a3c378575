using System.Diagnostics.CodeAnalysis;

namespace Swarm.Plugins;

/// <summary>Guards the code that the native program leaves to .NET, so that its compiler omits that code.</summary>
internal static class ManagedRuntime
{
    private const string Switch = "Swarm.ManagedRuntime";

    /// <summary>Whether this process can load assemblies. In the native program it is the constant false.</summary>
    [FeatureSwitchDefinition(Switch)]
    [FeatureGuard(typeof(RequiresUnreferencedCodeAttribute))]
#pragma warning disable IL4000 // The analyzer accepts no body for this guard; the switch makes it hold.
    internal static bool IsPresent => !AppContext.TryGetSwitch(Switch, out bool isPresent) || isPresent;
#pragma warning restore IL4000

    /// <summary>The failure for guarded code, which the native program should have handed over at its start.</summary>
    internal static PlatformNotSupportedException Missing(string feature) =>
        new($"{feature} is not in the native program; start the agent with swarm-managed, which is beside it");
}
