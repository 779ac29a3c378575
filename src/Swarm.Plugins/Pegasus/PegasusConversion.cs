namespace Swarm.Plugins.Pegasus;

/// <summary>The names that the Pegasus importer and <see cref="PegasusPlugin"/> share.</summary>
internal static class PegasusConversion
{
    internal const string Plugin = "pegasus";

    /// <summary>The option with what a sub-workflow inherits. In stored campaigns its name may have a prefix.</summary>
    internal const string ContextOption = "context";

    /// <summary>The verb of <c>swarm campaign</c> that reads <see cref="ContextFile"/> and writes the result.</summary>
    internal const string Command = "convert-pegasus";

    internal const string ContextFile = ".pegasus/context.json";
    internal const string ResultFile = ".pegasus/sub-campaign.json";
}
