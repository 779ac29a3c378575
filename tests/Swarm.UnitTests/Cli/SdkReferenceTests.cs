using Swarm.Cli.Campaign;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>A campaign file gets the SDK of the command that runs it, unless it names one itself.</summary>
public sealed class SdkReferenceTests
{
    [Theory]
    [InlineData("using Swarm.Sdk;", false)]
    [InlineData("#!/usr/bin/env -S swarm campaign run\nusing Swarm.Sdk;\n", false)]
    [InlineData("#:package MathNet.Numerics@5.0.0\nusing Swarm.Sdk;\n", false)]
    [InlineData("using Swarm.Sdk;\nstring s = \"\"\"\n#:package Swarm.Sdk@1\n\"\"\";", false)]
    [InlineData("#:package Swarm.Sdk@0.1.0\n\nusing Swarm.Sdk;\n", true)]
    [InlineData("#!/usr/bin/dotnet run\n#:project ../src/Swarm.Sdk/Swarm.Sdk.csproj\n", true)]
    public void Only_directives_before_the_code_reference_the_sdk(string file, bool isNamed) =>
        Assert.Equal(isNamed, SdkReference.IsNamedIn(file.Split('\n')));

    // 'dotnet run' fetches the native compiler before it reads the project setting that disables it.
    [Fact]
    public void A_first_campaign_needs_no_package_download()
    {
        string file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, "using Swarm.Sdk;");
            Assert.Contains("--property:PublishAot=false", SdkReference.ArgumentsFor(file));
        }
        finally
        {
            File.Delete(file);
        }
    }
}
