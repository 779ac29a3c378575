using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering;

/// <summary>Finds what a program has on this machine, but would not have in the swarm.</summary>
internal static class ProgramWarnings
{
    /// <param name="reach">The code of its entry point.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <exception cref="CampaignInvalidException">It reads a variable of the user's shell.</exception>
    internal static IEnumerable<string> Of(CodeReach reach, IEnumerable<string> arguments)
    {
        if (ShellVariables.ReadBy(reach).FirstOrDefault() is { } name)
        {
            throw new CampaignInvalidException(
            [
                new(
                    null,
                    $"the program reads the variable {Printable.Of(name)}, but in the swarm it does not get the "
                    + "variables of your shell",
                    "use a parameter, or a secret of the steps; or, if you mean the agent's value, unset it"),
            ]);
        }

        // The compiler passes the path of the campaign file to the SDK.
        FileUse use = new(reach);
        return use.ReadsByName && arguments.Concat(use.Literals.Where(text => Path.GetExtension(text) != ".cs"))
            .FirstOrDefault(text => text is ['/', ..] && OutsidePaths.MayBeData(text) && File.Exists(text)) is { } path
            ? [$"the program may open '{Printable.Of(path, 300)}', which in the swarm means that path on its host; to "
                + "read your file, use a relative path, or the Path of a UserFile"]
            : [];
    }
}
