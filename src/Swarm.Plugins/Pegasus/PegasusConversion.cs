namespace Swarm.Plugins.Pegasus;

/// <summary>The names that the Pegasus importer and <see cref="PegasusPlugin"/> share.</summary>
internal static class PegasusConversion
{
    internal const string Plugin = "pegasus";

    /// <summary>The option with what the sub-workflow inherits from its outer workflow.</summary>
    internal const string ContextOption = "context";

    /// <summary>Its name where an agent of 0.2.0 has to refuse the context, because it would ignore a part.</summary>
    internal const string PlannerOption = "planner-context";

    /// <summary>The same for an agent of 0.3.0, which would ignore a hosted catalog and the tags of sites.</summary>
    internal const string SitesOption = "sites-context";

    /// <summary>The same for an agent of 0.4.0, which would not upload the outputs to their URLs.</summary>
    internal const string UploadsOption = "uploads-context";

    /// <summary>The verb of <c>swarm campaign</c> that reads <see cref="ContextFile"/> and writes the result.</summary>
    internal const string Command = "convert-pegasus";

    internal const string ContextFile = ".pegasus/context.json";
    internal const string ResultFile = ".pegasus/sub-campaign.json";
}
