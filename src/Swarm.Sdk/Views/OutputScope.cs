namespace Swarm.Sdk.Views;

/// <summary>Which outputs of a campaign count as its results.</summary>
public enum OutputScope
{
    /// <summary>Those that are saved in the results tree, and those that no other activity reads.</summary>
    Final,

    /// <summary>Those of every activity that is not marked as intermediate.</summary>
    All,
}
