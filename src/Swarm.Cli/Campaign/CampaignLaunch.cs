using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>Describes how to launch a campaign program.</summary>
/// <param name="File">The file's full path.</param>
/// <param name="Mode"><c>run</c>, <c>detach</c> or <c>plan</c>.</param>
/// <param name="Id">The campaign's id, if it is fixed.</param>
/// <param name="Agents">The agents to use, in the format of <c>SWARM_AGENT</c>.</param>
/// <param name="Arguments">The program's arguments.</param>
internal sealed record CampaignLaunch(
    string File, string Mode, string? Id, string Agents, IReadOnlyList<string> Arguments)
{
    /// <summary>Whether result reuse is disabled.</summary>
    internal bool NoReuse { get; init; }

    /// <summary>The campaign to resume; null for none.</summary>
    internal string? Resume { get; init; }

    /// <inheritdoc cref="Sdk.Authoring.LaunchRequest.Continues"/>
    internal string? Continues { get; init; }

    /// <summary>The folder that gets the results; null for none.</summary>
    internal string? Results { get; init; }

    /// <summary>Whether the private agent of <c>--local</c> may read the user's files where they are.</summary>
    internal bool ReadsInPlace { get; init; }

    /// <summary>Whether its campaign becomes the template of a trigger.</summary>
    internal bool IsForTrigger { get; init; }

    /// <summary>
    /// Returns a campaign file after checking it, before any agent is started or anything is compiled.
    /// </summary>
    /// <exception cref="FormatException">The file is missing or of no known kind, or the id is invalid.</exception>
    internal static FileInfo Checked(FileInfo file, string? id)
    {
        if (!file.Exists)
        {
            string within = Path.Combine(file.ToString(), Starter.CampaignFile);
            throw new FormatException(System.IO.File.Exists(within)
                ? $"'{file}' is a folder. Name the campaign file in it: '{within}'."
                : $"There is no file '{file}'. Name a campaign file.");
        }

        if (WorkflowFileImporter.IsDocument(file))
        {
            return file;
        }

        if (!ProgramFile.Is(file.Name))
        {
            throw new FormatException(
                $"'{file}' is not a C# file. A campaign is a C# program, such as campaign.cs or app.csproj, a "
                + "Pegasus workflow, such as workflow.yml, or a WfFormat instance, such as workflow.json.");
        }

        if (id is not null)
        {
            _ = Model.CampaignId.Parse(id);
        }

        return file;
    }

    internal static CampaignLaunch Of(
        FileInfo file, string mode, string? id, IReadOnlyList<string> arguments, IEnumerable<AgentAddress> agents) =>
        new(file.FullName, mode, id, string.Join(',', agents.Select(agent => agent.Socket ?? agent.Text)), arguments);
}
