using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.UnitTests.Sdk.Settings;

/// <summary>A row of <see cref="SettingTable"/>.</summary>
/// <param name="Cells">One of the constants for each <see cref="Place"/>.</param>
/// <param name="Name">The SDK method and its number of parameters, and after a space what is special here.</param>
/// <param name="Apply">Gives an activity the setting. The second argument is an earlier activity.</param>
/// <param name="IsIn">Whether a spec has the setting.</param>
internal sealed record Setting(
    string Cells, string Name, Action<Activity, Activity> Apply, Func<ActivitySpec, bool> IsIn)
{
    /// <summary>It is in the spec that the place runs, and nothing objects.</summary>
    internal const char Honored = '+';

    /// <summary>The submitting site enforces it, and the linked site does not see it.</summary>
    internal const char AtHome = 'h';

    /// <summary>It has no effect there, and dispatch warns.</summary>
    internal const char Warned = 'w';

    /// <summary>Dispatch fails.</summary>
    internal const char Refused = 'R';

    internal char At(Place place) => Cells[(int)place];
}
