/** An executor of the release before refuses an inspection with questions, and that refusal ends its connection. */

interface Request {
  readonly kind: string;
  readonly task?: { readonly kind: string };
}

export const dropQuestions = <Sent extends Request>(request: Sent): Sent =>
  request.task?.kind === 'inspect'
    ? { ...request, task: { ...request.task, questions: undefined } }
    : request;
