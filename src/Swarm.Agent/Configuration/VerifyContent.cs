namespace Swarm.Agent.Configuration;

/// <summary>When stored content is rehashed before an activity reads it.</summary>
public enum VerifyContent
{
    /// <summary>When its modification time has changed.</summary>
    Changed = 0,

    /// <summary>Before every use.</summary>
    Always = 1,
}
