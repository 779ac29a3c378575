namespace Swarm.UnitTests.Sdk.Settings;

/// <summary>Where an activity can run: the columns of <see cref="SettingTable"/>, in order.</summary>
internal enum Place
{
    Plain,

    /// <summary>The activity that <c>ForEachLine</c> returns.</summary>
    Block,

    /// <summary>An activity that a block generates.</summary>
    Body,
    Map,
    Hook,
    Trigger,
    Job,

    /// <summary>A map that runs as batch jobs.</summary>
    JobArray,
    Container,
    Site,

    /// <summary>A worker that shares no folder, in a group with the default terms.</summary>
    Worker,

    /// <summary>A call of a C# function.</summary>
    Function,
}
