using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.Hosting;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

public sealed class HostingTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-host");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Invalid_options_are_refused_together_before_anything_starts()
    {
        OptionsValidationException refused =
            Assert.Throws<OptionsValidationException>(() => Build(Options() with { Cores = 0, Gpus = -1 }));

        Assert.Equal(2, refused.Failures.Count());
        Assert.Contains("'cores'", refused.Message, StringComparison.Ordinal);
        Assert.Empty(_folder.GetFiles("*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_component_cannot_be_resolved_before_its_service_has_started()
    {
        await using WebApplication app = Build(Options());

        InvalidOperationException early =
            Assert.Throws<InvalidOperationException>(app.Services.GetRequiredService<JetStreamEventLog>);

        Assert.Contains("IdentityService has not started", early.Message, StringComparison.Ordinal);
    }

    private AgentOptions Options() => new()
    {
        Name = "alpha",
        State = _folder.FullName,
        Socket = Path.Combine(_folder.FullName, "s"),
        Fabric = new FabricOptions { Root = _folder.FullName },
    };

    private static WebApplication Build(AgentOptions options)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.Services.AddRoutingCore().AddSwarmAgent(options);
        return builder.Build();
    }
}
