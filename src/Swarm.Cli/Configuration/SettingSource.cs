namespace Swarm.Cli.Configuration;

/// <summary>The source of a setting, in increasing precedence.</summary>
internal enum SettingSource
{
    /// <summary>The file that <c>swarm init</c> or <c>swarm join</c> has written.</summary>
    Remembered = -1,

    /// <summary>The agent's YAML file.</summary>
    File = 0,

    /// <summary>A <c>SWARM_…</c> environment variable.</summary>
    Variable = 1,

    /// <summary>The command line.</summary>
    Flag = 2,
}
