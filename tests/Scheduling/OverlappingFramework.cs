using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Swarm.Tests;

/// <summary>Makes xUnit use <see cref="OverlappingRunner"/>.</summary>
public sealed class OverlappingFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions)
        {
            using OverlappingRunner runner =
                new(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
#pragma warning disable VSTHRD002 // xUnit takes no task here, and its caller only waits for the end.
            runner.RunAsync().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
    }
}
