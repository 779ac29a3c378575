namespace Swarm.Sdk.Views;

/// <summary>Which outputs of a campaign count as its results.</summary>
public enum OutputScope
{
    /// <summary>Those of activities whose outputs no other activity reads.</summary>
    Final,

    /// <summary>Those of every activity that is not marked as intermediate.</summary>
    All,
}
