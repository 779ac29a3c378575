using Swarm.Plugins;
using Swarm.Plugins.Movers;
using Xunit;

namespace Swarm.UnitTests.Plugins;

/// <summary>The storage commands with which an agent does not start.</summary>
public sealed class CommandProblemsTests
{
    [Fact]
    public void A_command_that_uploads_must_be_able_to_tell_a_missing_file_from_an_unreadable_one()
    {
        CommandOptions blind = new() { Schemes = ["tape"], Get = ["get", "{file}"], Put = ["put", "{file}"] };

        Assert.Contains("add 'list', or the 'missingExitCode'", Assert.Single(CommandProblems.Of(blind)));
        Assert.Empty(CommandProblems.Of(blind with { MissingExitCode = 2 }));
        Assert.Empty(CommandProblems.Of(blind with { List = ["list", "{url}"] }));
        Assert.Empty(CommandProblems.Of(blind with { Put = [] }));
    }
}
