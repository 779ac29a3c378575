namespace Swarm.Core.Messages;

/// <summary>What a user asks of an existing trigger.</summary>
public enum TriggerAction
{
    /// <summary>Start no campaigns for now.</summary>
    Pause = 1,

    /// <summary>Start campaigns again.</summary>
    Resume = 2,

    /// <summary>Start no more campaigns, and free the name.</summary>
    Remove = 3,
}
