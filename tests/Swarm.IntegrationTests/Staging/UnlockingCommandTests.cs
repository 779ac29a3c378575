using Swarm.Agent.Staging.Inputs;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

public sealed class UnlockingCommandTests
{
    [Theory]
    [InlineData("chmod +w f", true)]
    [InlineData("cd d && chmod -R ug+rwX . && edit f; rm log", true)]
    [InlineData("cp a b\nchmod a=rw f", true)]
    [InlineData("chmod +x run.sh; chmod g+w out; chmod a-w out", false)]
    [InlineData("cp f g && chmod u+w g", false)]
    [InlineData("chmod -R u+w job; rm -rf job", false)]
    public void Only_write_permission_for_what_may_be_an_input_counts(string script, bool unlocks) =>
        Assert.Equal(unlocks, UnlockingCommand.Is(Orders.Sh("a", script)));
}
