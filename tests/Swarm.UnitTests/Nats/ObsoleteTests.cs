using System.Reflection;
using Swarm.Nats;
using Xunit;

namespace Swarm.UnitTests.Nats;

public sealed class ObsoleteTests
{
    [Fact]
    public void Every_public_type_is_obsolete_and_names_its_official_replacement() =>
        Assert.All(typeof(NatsConnection).Assembly.GetExportedTypes(), type =>
        {
            ObsoleteAttribute? obsolete = type.GetCustomAttribute<ObsoleteAttribute>(inherit: false);
            Assert.Equal("SWARM0001", obsolete?.DiagnosticId);
            Assert.Contains("NATS.Client.", obsolete!.Message, StringComparison.Ordinal);
        });
}
