using System.Reflection;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(Swarm.Tests.OverlappingFramework))]

namespace Swarm.Tests;

/// <summary>Makes xUnit use <see cref="OverlappingRunner"/>.</summary>
public sealed class OverlappingFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions, CancellationToken cancellationToken)
        {
            // The runner's gate takes the place of xUnit's own limit.
            OverlappingRunner runner = new(executionOptions.MaxParallelThreadsOrDefault());
            executionOptions.SetMaxParallelThreads(-1);
            await runner.Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
        }
    }
}
